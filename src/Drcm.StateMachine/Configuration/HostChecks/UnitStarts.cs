namespace Drcm.StateMachine.Configuration.HostChecks;

/// <summary>Finds out why systemd starts a unit at boot. What <c>systemctl is-enabled</c> prints is not enough:
/// Debian's <c>postgresql@17-main</c> is <c>enabled-runtime</c> and starts with <c>postgresql</c>, and a <c>static</c>
/// unit may have a link from its package.</summary>
internal static class UnitStarts
{
    private const string TargetSuffix = ".target";

    /// <summary>Null: systemd does not start the unit at boot.</summary>
    public static BootStart? AtBoot(IHostFacts host, string unit) => AtBoot(host, unit, []);

    private static BootStart? AtBoot(IHostFacts host, string name, HashSet<string> seen)
    {
        if (!seen.Add(name) || HostUnit.Of(host, name) is not { } unit)
            return null;
        foreach (var other in unit.StartedWith)
        {
            // At boot, systemd has reached all targets that are active.
            if (!other.EndsWith(TargetSuffix, StringComparison.Ordinal))
            {
                if (AtBoot(host, other, seen) is { } start)
                    return start;
            }
            else if (HostUnit.Of(host, other) is { IsActive: true } && EndOf(host, unit, other) is { } end)
            {
                return new BootStart(unit.Name, end);
            }
        }
        return null;
    }

    /// <summary>The command after which the target does not start the unit any more; null: the next boot ends
    /// that.</summary>
    private static string? EndOf(IHostFacts host, HostUnit unit, string target)
    {
        // systemctl disable also knows init scripts, whose units are generated.
        if (unit.FileState is "enabled" or "generated")
            return $"systemctl disable {unit.Name}";
        var link = $"{target}.wants/{unit.FullName}";
        return host.Stat($"/run/systemd/system/{link}") is null ? $"ln -s /dev/null /etc/systemd/system/{link}" : null;
    }
}

/// <param name="Unit">The unit that a target starts: the unit itself, or one that starts it.</param>
/// <param name="End">The command that ends this.</param>
internal sealed record BootStart(string Unit, string End);
