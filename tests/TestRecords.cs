using System.Collections.Concurrent;
using System.Reflection;
using Drcm.TestHosts;
using Xunit;
using Xunit.v3;

[assembly: AssemblyFixture(typeof(TestRecords))]
[assembly: JudgedByItsRecord]

namespace Drcm.Tests;

/// <summary>Gives each test a <see cref="TestRecord"/>, and hands its result to <see cref="TestResults"/>.</summary>
public sealed class TestRecords : INotifyTestLifecycle, IDisposable
{
    private readonly ConcurrentDictionary<string, TestRecord> _records = new(StringComparer.Ordinal);
    private readonly TestResults _results = new();

    public TestRecords() =>
        TestRecord.Find = () => TestContext.Current.Test is { } test ? _records.GetValueOrDefault(test.UniqueID) : null;

    public void OnTestStarting(IXunitTest test)
    {
        var tiers = test.Traits.GetValueOrDefault(TierAttribute.Trait, []);
        _records[test.UniqueID] = new TestRecord(
            isQuick: tiers.Count == 0,
            isTimed: tiers.Contains(TierAttribute.Timed, StringComparer.Ordinal)
        );
    }

    public void OnTestFinished(IXunitTest test)
    {
        if (!_records.TryRemove(test.UniqueID, out var record))
            return;
        using (record)
            _results.Add(test.TestDisplayName, TestContext.Current.TestState!, record);
    }

    public void Dispose() => _results.Dispose();
}

/// <summary>A test whose own assertions hold fails all the same if its record has a fault, such as a daemon that has
/// crashed.</summary>
[AttributeUsage(AttributeTargets.Assembly)]
public sealed class JudgedByItsRecordAttribute : BeforeAfterTestAttribute
{
    public override void After(MethodInfo methodUnderTest, IXunitTest test) => TestRecord.Current?.Judge();
}
