namespace Drcm.StateMachine.Configuration.HostChecks.Drbd;

/// <summary>The options with which the kernel runs a DRBD resource. They differ from its file until <c>drbdadm
/// adjust</c>.</summary>
public static class DrbdKernelOptions
{
    /// <summary>Whether the kernel has the options that make <paramref name="file"/> guarded.</summary>
    /// <param name="file">Null: the files cannot be read. Then only a missing option is certain.</param>
    /// <param name="shown">Output of <c>drbdsetup show</c>, which leaves out the defaults.</param>
    /// <returns>Null: it cannot tell, because the resource is not up or has no disk. DRBD 8.4 keeps <c>fencing</c> with
    /// the disk.</returns>
    public static bool? Guard(DrbdFile? file, string shown)
    {
        ArgumentNullException.ThrowIfNull(shown);
        var options = shown
            .Split('\n')
            .Select(l => l.Split([' ', '\t', ';'], StringSplitOptions.RemoveEmptyEntries))
            .Where(w => w.Length > 1)
            .ToLookup(w => w[0], w => w[1], StringComparer.Ordinal);
        if (!options.Contains("meta-disk"))
            return null;
        var fences = file?.AsksDrcm != false && options["fencing"].Any(f => f == "resource-and-stonith");
        var hasQuorum = file?.HasQuorum != false && options["quorum"].Any(q => q != "off");
        var isGuarded =
            options["protocol"].All(p => p == "C")
            && options["allow-two-primaries"].All(a => a == "no")
            && (fences || hasQuorum);
        return isGuarded && file is null ? null : isGuarded;
    }
}
