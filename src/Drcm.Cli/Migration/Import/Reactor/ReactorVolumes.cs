using Drcm.StateMachine.Configuration.HostChecks.Drbd;

namespace Drcm.Cli.Migration.Import.Reactor;

/// <summary>Finds the file system of a promoter that gets the source <c>drbd:NAME</c>. drcm mounts the first volume for
/// that source, and makes the host primary then.</summary>
/// <param name="shown">Null: the DRBD resource is not known.</param>
/// <param name="left">Receives what a person has to do.</param>
internal sealed class ReactorVolumes(string name, DrbdFile? shown, List<string> left)
{
    private const string Numbered = "/dev/drbd";

    private readonly string _byName = $"/dev/drbd/by-res/{name}";

    /// <summary>True if a file system has got the source.</summary>
    public bool IsFound { get; private set; }

    /// <summary>The source of a file system in cm.cfg.</summary>
    /// <param name="device">Null: it is not known.</param>
    public string SourceOf(string item, string? device)
    {
        if (IsFound || !IsFirst(item, device))
            return device ?? Assume(item, $"{_byName}/1");
        IsFound = true;
        return DiskSource.NameOf(name);
    }

    /// <param name="before">What starts before the file system with the source.</param>
    public void Explain(IReadOnlyList<string> before)
    {
        var source = DiskSource.NameOf(name);
        if (!IsFound)
        {
            left.Add(
                $"{name}: nothing makes the host primary, because drcm does that only when it mounts the first volume "
                    + $"as {source}. Put such a file system first into the group, "
                    + $"or a service of your own that runs drbdadm primary {name} and drbdadm secondary {name}. "
                    + "Such a service needs fencing (docs/fencing.md)"
            );
        }
        else if (before.Count > 0)
        {
            left.Add(
                $"{name}: the host is not yet primary at the start of {string.Join(", ", before)}. If that needs DRBD, "
                    + $"write the file system of {source} first in [CM_GROUPS]"
            );
        }
    }

    private bool IsFirst(string item, string? device)
    {
        if (device == _byName || device == $"{_byName}/0")
            return true;
        if (device is not null)
        {
            if (
                !device.StartsWith(Numbered, StringComparison.Ordinal)
                || !int.TryParse(
                    device.AsSpan(Numbered.Length),
                    NumberStyles.None,
                    CultureInfo.InvariantCulture,
                    out var minor
                )
            )
                return false;
            if (shown?.Minors is [var first, ..])
                return minor == first;
        }
        if (shown?.Minors is not [_])
            Assume(item, $"the first volume of {name}");
        return true;
    }

    private string Assume(string item, string device)
    {
        left.Add($"{item}: its volume is not known, so {device} is assumed in [CM_FILESYSTEMS]; correct it");
        return device;
    }
}
