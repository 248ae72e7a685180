using Microsoft.Testing.Platform.Builder;
using Xunit.MicrosoftTestingPlatform;
using Xunit.Runner.InProc.SystemConsole;

namespace Drcm.Tests;

/// <summary>Runs the tests of a program: those without a tier, unless the arguments choose others.</summary>
internal static class TestProgram
{
    public static Task<int> RunAsync(string[] args, Action<ITestApplicationBuilder, string[]> addExtensions)
    {
        var isDotnetTest = args.Any(a => a is "--server" or "--internal-msbuild-node");
        var hasFilter = args.Any(a =>
            a.TrimStart('-').Split('-')[0] is "filter" or "class" or "method" or "namespace" or "trait"
        );
        var without = isDotnetTest ? "--filter-not-trait" : "-trait-";
        string[] words = hasFilter
            ? args
            : [.. args, .. TierAttribute.All.SelectMany(tier => (string[])[without, $"{TierAttribute.Trait}={tier}"])];
        return isDotnetTest ? TestPlatformTestFramework.RunAsync(words, addExtensions) : ConsoleRunner.Run(words);
    }
}
