using System.Reflection;
using Drcm.Integration.Tests;
using Xunit;
using Xunit.v3;

[assembly: TimeLimit]

namespace Drcm.Integration.Tests;

/// <summary>Cancels a test that waits forever. The test then fails, and shows where it waited.</summary>
[AttributeUsage(AttributeTargets.Assembly)]
public sealed class TimeLimitAttribute : BeforeAfterTestAttribute
{
    /// <summary>Several times as long as the longest story takes on a busy machine.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    public override void Before(MethodInfo methodUnderTest, IXunitTest test)
    {
        var context = TestContext.Current;
        context.KeyValueStorage[KeyOf(test)] = new Timer(
            _ => context.CancelCurrentTest(),
            null,
            Limit,
            Timeout.InfiniteTimeSpan
        );
    }

    public override void After(MethodInfo methodUnderTest, IXunitTest test)
    {
        if (TestContext.Current.KeyValueStorage.TryRemove(KeyOf(test), out var timer))
            (timer as Timer)?.Dispose();
    }

    /// <summary>All tests share the storage, so the key has the id of the test.</summary>
    private static string KeyOf(IXunitTest test) => $"time limit of {test.UniqueID}";
}
