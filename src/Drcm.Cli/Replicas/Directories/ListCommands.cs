using System.Collections;

namespace Drcm.Cli.Replicas.Directories;

/// <summary><c>drcm sync begin</c>, <c>push</c> and <c>end</c>: a script of <c>file_system_sync</c> asks whether this
/// node may push its list, hands each directory to the daemon, and reports the end. The fencing token from
/// <c>begin</c> lets the others detect that the active node has changed meanwhile.</summary>
internal static class ListCommands
{
    private const string NotPushed = "drcm: not pushed: ";
    private const string Empty = "drcm: empty";

    public static Command Begin()
    {
        var setsAside = new Option<bool>("--sets-aside") { Description = "replaced files can be kept" };
        var newList = new Option<bool>("--new-list")
        {
            Description = "the directory is from a list that earlier releases did not read",
        };
        var shared = new Option<bool>("--shared") { Description = "both nodes have the list" };
        return CreateCommand(
            new("begin", "for scripts: whether this node may push a list to the other node")
            {
                setsAside,
                newList,
                shared,
            },
            (parsed, request) =>
                new SyncBeginRequest(
                    request with
                    {
                        SetsAside = parsed.GetValue(setsAside),
                        NewList = parsed.GetValue(newList),
                        IsShared = parsed.GetValue(shared),
                    }
                )
        );
    }

    /// <summary>It prints and ends like the rsync that the daemon runs for it.</summary>
    public static Command Push()
    {
        var token = Token();
        var to = new Option<string>("--to") { Description = "address of the other node", Required = true };
        var ssh = new Option<string>("--ssh") { Description = "the command that reaches it", Required = true };
        var rsync = new Option<string>("--rsync") { Description = "the command that runs rsync", Required = true };
        var options = new Option<string[]>("--option") { Description = "an option of rsync; give it once for each" };
        return CreateCommand(
            new("push", "for scripts: push one directory of a list") { token, to, ssh, rsync, options },
            (parsed, request) =>
                new SyncPushRequest(
                    request with
                    {
                        Token = parsed.GetValue(token),
                        Rsync = new(
                            parsed.GetRequiredValue(to),
                            parsed.GetRequiredValue(ssh),
                            parsed.GetRequiredValue(rsync),
                            [.. parsed.GetValue(options) ?? []],
                            [
                                .. Environment
                                    .GetEnvironmentVariables()
                                    .Cast<DictionaryEntry>()
                                    .Select(e => $"{e.Key}={e.Value}"),
                            ]
                        ),
                    }
                )
        );
    }

    public static Command End()
    {
        var token = Token();
        var failed = new Option<bool>("--failed") { Description = "the push is not complete" };
        return CreateCommand(
            new("end", "for scripts: the push of a list has ended") { token, failed },
            (parsed, request) =>
                new SyncEndRequest(request with { Token = parsed.GetValue(token), HasFailed = parsed.GetValue(failed) })
        );
    }

    private static Option<long> Token() => new("--token") { Description = "from begin", Required = true };

    private static Command CreateCommand(Command command, Func<ParseResult, SyncRequest, DirectoryRequest> requestOf)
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
        var user = new Option<string>("--user") { Description = "account on the other node; default: root" };
        foreach (var argument in (Argument[])[list, primary, backup])
            command.Arguments.Add(argument);
        foreach (var option in (Option[])[overwrite, directory, rules, user])
            command.Options.Add(option);
        return command.Asking(
            async (parsed, client, cancellationToken) =>
            {
                var request = new SyncRequest(
                    parsed.GetRequiredValue(list),
                    Overwrite: parsed.GetValue(overwrite),
                    Primary: parsed.GetRequiredValue(primary),
                    Backup: parsed.GetRequiredValue(backup),
                    Directory: parsed.GetValue(directory) ?? "",
                    User: parsed.GetValue(user) ?? "root",
                    Rules: parsed.GetValue(rules) ?? ""
                );
                var exitCode = ExitCodes.Success;
                await foreach (var answer in client.AllAsync(requestOf(parsed, request), cancellationToken))
                {
                    if (answer.Grant is { } grant)
                        Print(parsed.Terminal, grant);
                    if (answer.Pushed is { } pushed)
                        exitCode = Print(parsed.Terminal, pushed, request.Directory);
                }
                return exitCode;
            }
        );
    }

    private static int Print(Terminal terminal, ScriptPushed pushed, string directory)
    {
        if (pushed.Aside.Length > 0)
            terminal.Out.WriteLine(
                $"INFO - the files that the push has replaced are in {pushed.Aside} on the other node"
            );
        if (pushed.ExitCode is { } code)
            (code == 0 ? terminal.Out : terminal.Error).Write(pushed.Output);
        else
            terminal.Error.WriteLine(pushed.IsEmpty ? $"{Empty}: {directory}" : NotPushed + pushed.Output);
        return pushed.ExitCode ?? ExitCodes.Failed;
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
