using Drcm.Fuzz;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Fuzz;

/// <summary>A short version of <c>tests/fuzz</c>, which uses a million inputs. The inputs are the same in every run, so
/// that a failure can be repeated.</summary>
public sealed class FuzzTests : IDisposable
{
    private const long Seed = 1;
    private const int Inputs = 1500;

    /// <summary>Inputs for the slow targets: each input opens a store or reads a whole cm.cfg.</summary>
    private const int CostlyInputs = 250;
    private const int BrokenInputs = 5000;
    private readonly DirectoryInfo _root = TestRun.CreateInMemory();

    public static TheoryData<string> Names()
    {
        var root = TestRun.CreateInMemory();
        try
        {
            return [.. FuzzTargets.Make(root.FullName).Select(t => t.Name)];
        }
        finally
        {
            root.Delete(recursive: true);
        }
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Feed_ChangedAndRandomBytes_RefusedAsDocumentedOrTheSameAgain(string name)
    {
        var finding = new FuzzRun(Target(name), Seed, isBroken: false).Run(
            0,
            name is "store" or "cm.cfg" ? CostlyInputs : Inputs
        );
        Assert.True(
            finding is null,
            $"{finding?.What}\nagain with dotnet run -c Release --project tests/fuzz -- --target {name} --seed {Seed} "
                + $"--from {finding?.Number} --inputs 1"
        );
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void FeedBroken_PlantedMistake_Found(string name) =>
        Assert.NotNull(new FuzzRun(Target(name), Seed, isBroken: true).Run(0, BrokenInputs));

    public void Dispose() => _root.Delete(recursive: true);

    private FuzzTarget Target(string name) => FuzzTargets.Make(_root.FullName).Single(t => t.Name == name);
}
