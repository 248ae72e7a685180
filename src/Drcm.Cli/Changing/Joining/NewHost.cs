using System.Text.RegularExpressions;
using Drcm.Cli.Changing.Auth;
using Drcm.Cli.Configuration;
using Drcm.Cli.Shell.Acting;
using Drcm.Node.Host.Files;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Views.Protocol.Joining;

namespace Drcm.Cli.Changing.Joining;

/// <summary>This host while it becomes a node: it gets key, files and a daemon, or is left as it was. Its methods throw
/// <see cref="ControlException"/>.</summary>
/// <param name="isSure">Nothing is asked.</param>
internal sealed partial class NewHost(Terminal terminal, string config, bool isSure)
{
    public const UnixFileMode Readable = AuthKeyRules.FileMode | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    private const UnixFileMode Folder = AuthKeyRules.DirectoryMode | UnixFileMode.GroupRead | UnixFileMode.GroupExecute;

    /// <summary>What an earlier daemon has stored is kept inside the spool, which may be a mount point.</summary>
    private const string FormerSpool = "spool";

    /// <summary>Where a daemon notes how new its copies of replicated data are.</summary>
    private static readonly string[] CopyRecords =
    [
        "copies",
        .. Enum.GetValues<ResourceKind>().Where(kind => kind.IsDatabase()).Select(kind => kind.Word()),
    ];

    /// <summary>What a daemon stores: docs/internals/stored-formats.md. The package's postrm has them too.</summary>
    internal static readonly string[] SpoolNames =
    [
        "raft",
        "raft.removed",
        "lock",
        "promises",
        "identity",
        "incarnation",
        "configured",
        "applied",
        "promises.spare",
        "incarnation.spare",
        "alerts.local",
        "pauses",
        "flush-test",
        "revisions",
        ConfigurationVersion.Folder,
        .. CopyRecords,
    ];

    private readonly PlacedFiles _placed = new();

    public string Config => config;

    public DaemonService Service { get; } = new();

    /// <summary>The databases whose copies may replace what this host has. The daemon refuses that otherwise.
    /// </summary>
    public ImmutableArray<DatabaseDefinition> Agreed { get; set; } = [];

    private string Home => Path.GetDirectoryName(config)!;

    private string Keys => AuthKeyRules.DirectoryOf(config);

    public static ControlClient DaemonOf(CmConfigFile file) =>
        new(Path.Combine(file.Local.RunDir, ControlProtocol.SocketName));

    /// <summary>Refuses what can be seen before anything is asked or written.</summary>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        if (!Environment.IsPrivilegedProcess)
            throw Failure("only root can make a node of this host", "use sudo");
        if (!Directory.Exists(Home))
            throw Failure($"{Home} does not exist", "install the package of drcm");
        Service.CheckInstalled();
        _ = ConfigFiles.TryRead(config, out var present, out _);
        if (await OwnNode.TryStatusAsync(DaemonOf(present), cancellationToken) is { } status)
        {
            throw Failure(
                $"drcm runs on this host already, as {status.Cluster.Node}",
                "see drcm status; if this host is to leave that cluster, stop drcm first"
            );
        }
        if (Service.IsActive)
            throw Failure("drcm runs on this host, and does not answer", $"{Service.Remedy}, and stop drcm first");
        if (Service.IsStartingOrStopping)
            throw Failure("drcm is starting or stopping on this host", "run systemctl stop drcm, then repeat");
    }

    /// <summary>For a host that the cluster lists already. With a new spool, its data would no longer count as the
    /// node's copy, although the cluster may be waiting for just that copy.</summary>
    public static void RequireNoCopies(string node, CmConfigFile file)
    {
        var spool = file.Local.SpoolDir;
        if (!HasBeenUsed(spool) || CopyRecords.All(name => Entries(Path.Combine(spool, name)).Length == 0))
            return;
        throw Failure(
            $"this host is the node {node} already; a join would replace its data, which may be the newest",
            $"start drcm here instead. If you know that another node has the newest data, empty {spool} and join"
        );
    }

    /// <summary>Asks if anything on this host would be replaced.</summary>
    /// <param name="command">Its name, for people.</param>
    /// <param name="data">What the resources would replace, one sentence each.</param>
    public void Confirm(string command, CmConfigFile file, IEnumerable<string> data)
    {
        var spool = file.Local.SpoolDir;
        string?[] own =
        [
            Path.Exists(config) ? $"{config}; kept as {PlacedFiles.FreeNameBeside(config)}" : null,
            KeyFiles().Length > 0 ? $"the auth key; kept in {PlacedFiles.FreeNameBeside(Keys)}" : null,
            HasBeenUsed(spool) ? $"the cluster log and history; kept in {KeptSpool(spool)}" : null,
        ];
        string[] all = [.. own.OfType<string>(), .. data];
        if (all.Length == 0)
            return;
        var list = $"This replaces on this host:\n{string.Join('\n', all.Select(line => $"  {line}"))}";
        if (isSure || terminal.IsInputRedirected)
            terminal.Error.WriteLine(list);
        var losesNothing = all.Length == own.Count(line => line is not null);
        if (!isSure)
            Confirmation.Ask(
                terminal,
                command,
                list,
                "yes",
                "that",
                "nothing was changed; to agree, add --yes",
                losesNothing
            );
    }

    /// <summary>Writes everything, and starts the daemon.</summary>
    /// <param name="key">Null: a new one.</param>
    /// <returns>What has happened to each of <paramref name="files"/>.</returns>
    public ImmutableArray<FileCopy> Start(
        string node,
        string text,
        UnixFileMode mode,
        byte[]? key,
        ImmutableArray<TravellingFile> files
    )
    {
        try
        {
            if (Path.Exists(config))
                _placed.Move(config, PlacedFiles.FreeNameBeside(config));
            WriteKey(key);
            _placed.Write(Home, config, Encoding.UTF8.GetBytes(text), mode);
            var previous = $"{config}.previous";
            if (Path.Exists(previous))
                _placed.Move(previous, PlacedFiles.FreeNameBeside(previous));
            _placed.AtUndo(() => File.Delete(previous));
            ImmutableArray<FileCopy> copies =
            [
                .. files.Select(file => _placed.Receive(node, Home, new FileOrder(file, IsPreview: false))),
            ];
            var spool = CmConfigReader.Read(text).Local.SpoolDir;
            PrepareSpool(spool);
            foreach (var row in Agreed)
                WriteAgreement(spool, row);
            _placed.AtUndo(Service.Stop);
            Service.Start();
            return copies;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Failure($"the files cannot be written: {e.Message}", "make room on the disk, or make it writable");
        }
    }

    /// <summary>Stops the daemon, removes what <see cref="Start"/> has written, and brings back what was there.
    /// </summary>
    public void Undo()
    {
        try
        {
            _placed.Undo();
            terminal.Error.WriteLine("drcm's files on this host are as they were before.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ControlException)
        {
            terminal.Error.WriteLine($"drcm: not everything was undone: {e.Message}");
            terminal.Error.WriteLine($"drcm: stop drcm, and look at {Home}, which may have the auth key");
        }
    }

    private static ControlException Failure(string what, string remedy) => new(what, remedy, ExitCodes.Failed);

    private static string[] Entries(string directory) =>
        Directory.Exists(directory) ? Directory.GetFileSystemEntries(directory) : [];

    private static bool HasBeenUsed(string spool) =>
        File.Exists(Path.Combine(spool, "promises")) || Directory.Exists(Path.Combine(spool, "raft"));

    /// <summary>Others may use the spool's directory too.</summary>
    private static string[] OwnEntries(string spool) =>
        [
            .. from entry in Entries(spool)
            let name = Path.GetFileName(entry)
            where
                SpoolNames.Any(own => name == own || name == $"{own}.new" || name == own + PlacedFiles.Unfinished)
                || LogOrHistory().IsMatch(name)
            select entry,
        ];

    [GeneratedRegex(
        @"^(raft-\d+-.+-\d+|audit\.db(\.damaged)?(-wal|-shm|-journal)?)$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex LogOrHistory();

    private static string KeptSpool(string spool) => PlacedFiles.FreeNameBeside(Path.Combine(spool, FormerSpool));

    private static void SetAside(Terminal terminal, string folder)
    {
        var kept = PlacedFiles.FreeNameBeside(folder);
        Directory.Move(folder, kept);
        terminal.Error.WriteLine($"{folder} was made meanwhile; it is kept as {kept}.");
    }

    private void WriteKey(byte[]? key)
    {
        if (KeyFiles() is { Length: > 0 } former)
        {
            var kept = PlacedFiles.FreeNameBeside(Keys);
            _placed.MakeFolder(kept, AuthKeyRules.DirectoryMode);
            foreach (var file in former)
                _placed.Move(file, Path.Combine(kept, Path.GetFileName(file)));
        }
        _placed.MakeFolder(Keys, AuthKeyRules.DirectoryMode);
        _placed.AtUndo(() => Array.ForEach(KeyFiles(), File.Delete));
        AuthKeyFile.Create(config, key);
    }

    /// <summary>Also those of an unfinished rotation, which the daemon would accept.</summary>
    private string[] KeyFiles() =>
        [.. Entries(Keys).Intersect(AuthKeyRules.AllPathsOf(config), StringComparer.Ordinal)];

    private void WriteAgreement(string spool, DatabaseDefinition row)
    {
        var path = Path.Combine(spool, JoinAgreement.FileOf(row.Id));
        // The undo of the spool removes the folder.
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        _placed.AtUndo(() => File.Delete(path));
        DurableFile.Replace(path, Encoding.UTF8.GetBytes($"{row.Cluster}\n"));
    }

    private void PrepareSpool(string spool)
    {
        _placed.MakeFolder(spool, Folder);
        if (HasBeenUsed(spool))
        {
            var kept = KeptSpool(spool);
            _placed.MakeFolder(kept, Folder);
            foreach (var entry in OwnEntries(spool))
                _placed.Move(entry, Path.Combine(kept, Path.GetFileName(entry)));
        }
        var before = OwnEntries(spool);
        _placed.AtUndo(() =>
        {
            foreach (var entry in OwnEntries(spool).Except(before, StringComparer.Ordinal))
            {
                if (!Directory.Exists(entry))
                    File.Delete(entry);
                // Somebody else may have used such a common name meanwhile.
                else if (CopyRecords.Contains(Path.GetFileName(entry)) && Entries(entry) is not [])
                    SetAside(terminal, entry);
#pragma warning disable RS0030 // The daemon that this command has started has made it.
                else
                    Directory.Delete(entry, recursive: true);
#pragma warning restore RS0030
            }
        });
    }
}
