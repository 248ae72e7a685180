using Drcm.Integration.Tests;
using Xunit;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestCollectionOrderer<LongestFirst>]

namespace Drcm.Integration.Tests;

/// <summary>Begins with the classes that start daemons or PostgreSQL. Their tests run one after the other for minutes,
/// so a late one would leave the machine idle at the end.</summary>
public sealed class LongestFirst : ITestCollectionOrderer
{
    public IReadOnlyCollection<TCollection> OrderTestCollections<TCollection>(
        IReadOnlyCollection<TCollection> testCollections
    )
        where TCollection : ITestCollection
    {
        var classes = typeof(LongestFirst).Assembly.GetExportedTypes().ToDictionary(type => type.FullName!, WeightOf);
        return
        [
            .. testCollections.OrderByDescending(collection =>
                collection.TestCollectionDisplayName.Split(' ').Max(classes.GetValueOrDefault)
            ),
        ];
    }

    /// <summary>About the seconds that the tests of a class take.</summary>
    private static int WeightOf(Type tests)
    {
        var secondsEach =
            tests.Name.EndsWith("Stories", StringComparison.Ordinal) ? 20
            : tests.FullName!.Contains(".Postgres.", StringComparison.Ordinal) ? 5
            : 1;
        return secondsEach * tests.GetMethods().Count(method => method.IsDefined(typeof(FactAttribute), inherit: true));
    }
}
