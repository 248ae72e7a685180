namespace Drcm.Cli.Replicas.Directories;

/// <summary><c>drcm sync begin</c> and <c>end</c>: a script of <c>file_system_sync</c> asks whether it may push, and
/// reports that its push is complete. Answers are lines <c>key=value</c>.</summary>
/// <remarks>These scripts run from cron, and copy (push) a list of directories to the other node with rsync. They ask
/// first, so that a passive node cannot overwrite the active one. The fencing token from <c>begin</c> lets <c>end</c>
/// detect that the active node has changed meanwhile.</remarks>
internal static class ListCommands
{
    public static Command Begin() =>
        CreateCommand(
            "begin",
            "for scripts: whether this node may push a list to the other node",
            null,
            p => new SyncBeginRequest(p)
        );

    public static Command End()
    {
        var token = new Option<long>("--token") { Description = "from begin", Required = true };
        return CreateCommand("end", "for scripts: the push of a list is complete", token, p => new SyncEndRequest(p));
    }

    private static Command CreateCommand(
        string name,
        string description,
        Option<long>? token,
        Func<SyncRequest, DirectoryRequest> requestOf
    )
    {
        var list = new Argument<string>("LIST") { Description = "as in LIST_sync_list.sh" };
        var primary = new Argument<string>("PRIMARY")
        {
            Description = "keep_alive_ip, hostname or nodename of the primary node",
        };
        var backup = new Argument<string>("BACKUP") { Description = "of the backup node" };
        var overwrite = new Option<bool>("--overwrite")
        {
            Description = "push over a copy with changes that this node lacks",
        };
        var directory = new Option<string>("--directory") { Description = "only this directory of the list" };
        var rules = new Option<string>("--rules")
        {
            Description = "checksum of rsync's options; without --directory, of the list's change time",
        };
        var setsAside = new Option<bool>("--sets-aside")
        {
            Description = "the script asks again with --directory, and keeps replaced files where the answer says",
        };
        var user = new Option<string>("--user") { Description = "account on the other node; default: root" };
        var newList = new Option<bool>("--new-list")
        {
            Description = "the directory is from a list that earlier releases did not read",
        };
        var shared = new Option<bool>("--shared")
        {
            Description = "both nodes have the list, so a failback waits for it",
        };
        var command = new Command(name, description) { list, primary, backup, overwrite, directory, rules };
        Option[] more = token is null ? [setsAside, user, newList, shared] : [token];
        foreach (var option in more)
            command.Options.Add(option);
        return command.Asking(
            async (parsed, client, cancellationToken) =>
            {
                var request = new SyncRequest(
                    parsed.GetRequiredValue(list),
                    Overwrite: parsed.GetValue(overwrite),
                    Primary: parsed.GetRequiredValue(primary),
                    Backup: parsed.GetRequiredValue(backup),
                    Token: token is null ? 0 : parsed.GetValue(token),
                    SetsAside: parsed.GetValue(setsAside),
                    Directory: parsed.GetValue(directory) ?? "",
                    User: parsed.GetValue(user) ?? "root",
                    NewList: parsed.GetValue(newList),
                    Rules: parsed.GetValue(rules) ?? "",
                    IsShared: parsed.GetValue(shared)
                );
                await foreach (var answer in client.AllAsync(requestOf(request), cancellationToken))
                {
                    if (answer.Grant is { } grant)
                        Print(parsed.Terminal, grant);
                }
                return ExitCodes.Success;
            }
        );
    }

    /// <summary>Prints the answer. <c>side</c> is this node and <c>active</c> the active one, as "primary" or "backup".
    /// rsync has to hold both lock files. <c>aside</c> is the folder on the other node that keeps replaced files, and
    /// <c>aside_room</c> is its free space in bytes.</summary>
    private static void Print(Terminal terminal, SyncGrant grant)
    {
        terminal.Out.WriteLine($"side={grant.Side}");
        terminal.Out.WriteLine($"active={grant.Active}");
        terminal.Out.WriteLine($"may_push={(grant.MayPush ? "yes" : "no")}");
        terminal.Out.WriteLine($"why_not={grant.WhyNot}");
        terminal.Out.WriteLine($"token={grant.Token.ToString(CultureInfo.InvariantCulture)}");
        terminal.Out.WriteLine($"peer_lock={grant.PeerLock}");
        terminal.Out.WriteLine($"own_lock={grant.OwnLock}");
        terminal.Out.WriteLine($"aside={grant.Aside}");
        terminal.Out.WriteLine($"aside_room={grant.AsideRoom?.ToString(CultureInfo.InvariantCulture)}");
        if (grant.IsOneFilesystem)
            terminal.Out.WriteLine("one_filesystem=yes");
    }
}
