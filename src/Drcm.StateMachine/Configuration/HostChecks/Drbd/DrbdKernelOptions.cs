namespace Drcm.StateMachine.Configuration.HostChecks.Drbd;

/// <summary>The options with which the kernel runs a DRBD resource. They differ from its file until <c>drbdadm adjust</c>.</summary>
public static class DrbdKernelOptions
{
    /// <summary>Whether the kernel has the options that make <paramref name="file"/> guarded.</summary>
    /// <param name="shown">Output of <c>drbdsetup show</c>, which leaves out the defaults.</param>
    /// <returns>Null: it cannot tell, because the resource is not up or has no disk. DRBD 8.4 keeps <c>fencing</c> with the disk.</returns>
    public static bool? Guard(DrbdFile file, string shown)
    {
        ArgumentNullException.ThrowIfNull(file);
        ArgumentNullException.ThrowIfNull(shown);
        var options = shown.Split('\n').Select(l => l.Split([' ', '\t', ';'], StringSplitOptions.RemoveEmptyEntries)).Where(w => w.Length > 1).ToLookup(w => w[0], w => w[1], StringComparer.Ordinal);
        if (!options.Contains("meta-disk")) return null;
        return options["protocol"].All(p => p == "C") && options["allow-two-primaries"].All(a => a == "no")
            && ((file.AsksDrcm && options["fencing"].Contains("resource-and-stonith", StringComparer.Ordinal)) || (file.HasQuorum && options["quorum"].Any(q => q != "off")));
    }
}
