namespace Drcm.StateMachine.Configuration.Model;

/// <summary>Finds values of <c>restart</c> that cannot work on a host.</summary>
internal static class RestartCheck
{
    /// <summary>The first kernel that reports how a process has ended that is no child of the one that asks
    /// (PIDFD_GET_INFO).</summary>
    private static readonly Version FirstKernel = new(6, 15);

    /// <summary>Whether this host can tell an error from an end on purpose.</summary>
    public static IEnumerable<Diagnostic> Of(ApplicationDefinition application, SourceMap sources, IHostFacts host)
    {
        if (application is not { Restart: RestartPolicy.OnFailure, EnsureScript: "" })
            yield break;
        if (host.Read("/proc/sys/kernel/osrelease")?.Trim() is not { } release || KernelOf(release) >= FirstKernel)
            yield break;
        yield return Diagnostic.Warning(
            sources.Of(application.Id, "start_program"),
            $"restart=on-failure never restarts {application.Id} on this host: its kernel, {release}, "
                + "does not report exit codes "
                + $"of background programs, as Linux {FirstKernel} does",
            "write restart=always, or an ensure_script that starts it again"
        );
    }

    /// <summary>The version in a release such as <c>6.1.0-18-amd64</c>. An unknown one is taken for a new
    /// one.</summary>
    private static Version KernelOf(string release)
    {
        var numbers = release.Split('.', '-');
        return numbers.Length > 1 && int.TryParse(numbers[0], out var major) && int.TryParse(numbers[1], out var minor)
            ? new Version(major, minor)
            : FirstKernel;
    }
}
