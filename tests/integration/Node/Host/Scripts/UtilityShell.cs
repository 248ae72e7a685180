using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Node.Host.Scripts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Host.Scripts;

/// <summary>A shell in which the utilities of this repository work on a directory of their own; programs they call are
/// stand-ins that write down their arguments in <c>calls</c>.</summary>
internal sealed class UtilityShell : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly ScriptRunner _runner = new();

    public UtilityShell()
    {
        _directory.Make("bin");
        _directory.Make("home");
        _directory.Make("my_cluster_conf");
    }

    public static string Utilities { get; } = Path.Combine(RepositoryScripts.Root, "etc", "utils");

    public string this[string name] => _directory[name];

    public string Calls => Read("calls");

    public string Read(string name) => File.Exists(_directory[name]) ? File.ReadAllText(_directory[name]) : "";

    public void Write(string name, string text) => _directory.Write(name, text);

    public void WriteProgram(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_directory[name])!);
        _directory.Write(name, "#!/bin/bash\n" + text, isProgram: true);
    }

    /// <summary>A program that notes how it was called, then does <paramref name="text"/>.</summary>
    public void StandIn(string name, string text = "") =>
        WriteProgram("bin/" + name, $"echo \"{name} $*\" >>'{_directory["calls"]}'\n{text}\n");

    /// <summary>A <c>drcm_server</c> that reports <paramref name="report"/>.</summary>
    public void StandInServer(string report, int exitCode = 0)
    {
        Write("report", report);
        StandIn("drcm_server", $"case $2 in *cm_stat) cat '{_directory["report"]}'; exit {exitCode} ;; esac");
    }

    /// <summary>Runs <paramref name="text"/>. The variable <c>utils</c> is the directory of the utilities. The text can
    /// begin with further variables.</summary>
    public async Task<ScriptResult> RunAsync(string text)
    {
        var call = Sample.Shell("") with
        {
            Words =
            [
                "/usr/bin/env",
                "-i",
                $"HOME={_directory["home"]}",
                $"PATH={_directory["bin"]}:/usr/sbin:/usr/bin:/sbin:/bin",
                $"DRCMdir={_directory.Root}",
                $"DRCM_server={_directory["bin/drcm_server"]}",
                $"VARdir={_directory["var"]}",
                $"utils={Utilities}",
                $"dir={_directory.Root}",
                "bash",
                "-c",
                text,
            ],
        };
        return await _runner.RunAsync(call, TestContext.Current.CancellationToken);
    }

    public void Dispose() => _directory.Dispose();
}
