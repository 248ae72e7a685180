using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Keepalived;

/// <summary>Converts the scripts that keepalived runs when an instance or a sync group becomes master, and when it
/// stops being master. They become the start and the stop of an application.</summary>
internal sealed class KeepalivedNotify(ImportedCluster cluster, KeepalivedUser user)
{
    /// <param name="owner">A <c>vrrp_instance</c> or a <c>vrrp_sync_group</c>.</param>
    /// <returns>False: there are no scripts.</returns>
    public bool Add(KeepalivedEntry owner, string home, ImmutableArray<string> backups)
    {
        var kind = owner.Name == "vrrp_sync_group" ? "GROUP" : "INSTANCE";
        var always = owner.Find("notify");
        var (up, down) = (owner.Find("notify_master"), owner.Find("notify_backup") ?? owner.Find("notify_stop"));
        var entries = new[] { up, down, always }.OfType<KeepalivedEntry>().ToArray();
        if (entries.Length == 0)
            return false;
        var account = user.Of(entries.Select(e => e.Words.RemoveRange(0, 2)).FirstOrDefault(w => !w.IsEmpty, []));
        string?[] start = [up?.Value, WithState("MASTER")],
            stop = [down?.Value, WithState("BACKUP")];
        var name = cluster.FreeName(ResourceKind.Application, $"{owner.Value}_notify");
        cluster.Resources.Add(
            new ImportedResource(ResourceKind.Application, name, [account, Joined(start), Joined(stop)], home, backups)
            {
                // keepalived enters the state BACKUP when it starts.
                Options = always is not null || down?.Name == "notify_backup" ? ["stop_at_boot=yes"] : [],
            }
        );
        cluster.Carry($"the notify scripts of {owner.Value} as application:{name}");
        foreach (var entry in entries)
            Settle(entry, account.Split(':')[0]);
        return true;

        string? WithState(string state) =>
            always is null
                ? null
                : $"{always.Value} {kind} {owner.Value} {state} {owner.Find("priority")?.Value ?? "100"}";
    }

    /// <summary>All scripts of a row have the same account. Another one remains in the list of what is left.</summary>
    private static void Settle(KeepalivedEntry entry, string account)
    {
        entry.Use(entry.Name, 2);
        if (entry.Words.Length < 3 || entry.Words[2] == account)
            entry.Use();
    }

    /// <summary>keepalived runs all of these commands, and ignores their exit codes.</summary>
    private static string Joined(string?[] commands) =>
        string.Join("; ", commands.Select(c => c?.TrimEnd(' ', ';')).Where(c => c is { Length: > 0 })) switch
        {
            "" => "true",
            [.., '&'] and var inBackground => inBackground,
            var text => $"{text} || true",
        };
}
