using Drcm.StateMachine.Configuration.Model.Keys;

namespace Drcm.StateMachine.Configuration.Reading;

/// <summary><c>[CM_REPLICATION]</c>: rows <c>name, kind:nickname, directory, mirror|copy, key=value, ...</c>. A row
/// with an error is left out, unless an earlier release has accepted it.</summary>
internal sealed class ReplicationRows(ClusterDefinition definition, DiagnosticBag bag)
{
    private const int RowsMax = 256;

    private readonly List<ReplicationDefinition> _rows = [];

    public ImmutableArray<ReplicationDefinition> Read(IEnumerable<CmLine> lines)
    {
        foreach (var line in lines)
            Add(line);
        return [.. _rows];
    }

    private void Add(CmLine line)
    {
        var values = line.Values();
        if (values.Length < ReplicationDefinition.Fields.Length)
        {
            bag.Error(
                line.At,
                $"the row has {values.Length} values, not at least {ReplicationDefinition.Fields.Length}",
                $"write {string.Join(", ", ReplicationDefinition.Fields)}, then key=value"
            );
            return;
        }
        if (_rows.Count >= RowsMax)
        {
            bag.Error(
                line.At,
                $"more than {RowsMax} rows",
                "push a directory above several of them; this row is left out"
            );
            return;
        }
        var (options, followed) = (Options(values), ResourceRows.NameIn(values[1].Text));
        var row = ReplicationKeys.All.Read(
            options,
            new ReplicationDefinition
            {
                Name = values[0].Text,
                Follows = ResourceId.TryParse(followed, out var follows) ? follows : default,
                Group = GroupDefinition.NicknameIn(followed) ?? "",
                Directory = values[2].Text.Length > 1 ? values[2].Text.TrimEnd('/') : values[2].Text,
                Mode = TypedValues.IsOneOf(values[3].Text, "mirror") ? ReplicationMode.Mirror : ReplicationMode.Copy,
            }.In(definition)
        );
        if (Fault(row, values, options) is { } fault)
        {
            bag.Error(fault.At, fault.What, $"{fault.Remedy}; the row is left out");
            return;
        }
        _rows.Add(row);
        ReportMisrouted(row, options.PositionOf("via"));
        ReportExclude(row, values, options.PositionOf("exclude"));
        if (row.Exclude.Length == 0 && DatabaseIn(row.Directory) is { } database)
        {
            bag.Warn(
                values[2].At,
                $"{row.Directory} contains the data of {database.Id}, which a push would overwrite",
                "name another directory, or leave the data out with exclude="
            );
        }
    }

    /// <summary>The row stays, so that a file that is in force keeps its digest. The owner refuses those pushes.
    /// </summary>
    private void ReportMisrouted(ReplicationDefinition row, SourcePosition at)
    {
        foreach (var node in definition.Nodes)
        {
            if (row.WhyMisrouted(node, definition) is not { } why)
                continue;
            var remedy = $"write an address that only {node.Id} has; until then, it receives no push of {row.Name}";
            bag.Add(Diagnostic.Error(at, why, remedy) with { MayBeInForce = true });
        }
    }

    /// <summary>A push would overwrite what such a row was meant to exclude. The row stays, as with a wrong
    /// <c>via</c>.</summary>
    private void ReportExclude(ReplicationDefinition row, ImmutableArray<CmToken> values, SourcePosition at)
    {
        var keys = values.Select(value => new CmLine(value.Text, value.At).KeyAndText()?.Key.Text ?? "");
        if (keys.Count(key => KeyTable.Replication.Find(key)?.Name == "exclude") > 1)
            Report(Severity.Error, "only the last exclude of a row counts", "write all patterns in one");
        foreach (var (severity, what, remedy) in ExcludePatterns.Faults(row.Exclude, row.Directory))
            Report(severity, what, remedy);

        void Report(Severity severity, string what, string remedy) =>
            bag.Add(
                Diagnostic.Error(at, what, remedy) with
                {
                    Severity = severity,
                    MayBeInForce = true,
                    ExcludeOf = row.Name,
                }
            );
    }

    /// <summary>Judges by cm.cfg alone, so it assumes Debian's default place, and follows no link.</summary>
    private PostgresDefinition? DatabaseIn(string directory) =>
        definition
            .Resources.OfType<PostgresDefinition>()
            .FirstOrDefault(database =>
                $"{(database.Cluster.StartsWith('/') ? "" : "/var/lib/postgresql/")}{database.Cluster}/".StartsWith(
                    $"{directory}/",
                    StringComparison.Ordinal
                )
            );

    private KeyValues Options(ImmutableArray<CmToken> values)
    {
        var options = new KeyValues(KeyTable.Replication, values[0], bag);
        foreach (var token in values.Skip(ReplicationDefinition.Fields.Length))
            options.AddPiece(token, "for example every=300");
        return options;
    }

    private (SourcePosition At, string What, string Remedy)? Fault(
        ReplicationDefinition row,
        ImmutableArray<CmToken> values,
        KeyValues options
    )
    {
        if (!ReplicationDefinition.IsName(row.Name))
            return (
                values[0].At,
                $"{Diagnostic.Shown(row.Name)} is no name",
                $"use letters, digits, . _ and -, at most {ReplicationDefinition.NameCharsMax}"
            );
        if (_rows.Any(r => r.Name == row.Name))
            return (values[0].At, $"{row.Name} is listed twice", "give it another name");
        if (!TypedValues.IsOneOf(values[3].Text, "mirror", "copy"))
            return (
                values[3].At,
                $"{Diagnostic.Shown(values[3].Text)} is neither mirror nor copy",
                "mirror also deletes files on the other nodes, copy keeps them there"
            );
        if (!ReplicationDefinition.IsDirectory(row.Directory))
            return (
                values[2].At,
                $"{Diagnostic.Shown(row.Directory)} is not a directory to replicate",
                "write an absolute path below /, without .. and quotes"
            );
        if (_rows.FirstOrDefault(r => Overlap(r.Directory, row.Directory)) is { } other)
            return (values[2].At, $"{row.Directory} overlaps {other.Directory} of {other.Name}", "let one row have it");
        if (
            row.KeyFile.Length > 0
            && (!ReplicationDefinition.IsDirectory(row.KeyFile) || row.KeyFile.Contains(' ', StringComparison.Ordinal))
        )
            return (
                options.PositionOf("key"),
                $"{Diagnostic.Shown(row.KeyFile)} is not a key file",
                "write an absolute path without blanks"
            );
        if (!ReplicationDefinition.IsName(row.User))
            return (options.PositionOf("user"), $"{Diagnostic.Shown(row.User)} is no account", "name one");
        return Routes(row, options) ?? Followed(row, values[1]);
    }

    private (SourcePosition At, string What, string Remedy)? Followed(ReplicationDefinition row, CmToken at)
    {
        if (row.Group.Length > 0 && row.Follows == default)
            return (
                at.At,
                $"{Diagnostic.Shown(at.Text)} is no group with an exclusive member",
                "name a group of [CM_GROUPS] that has an address, or one of its members"
            );
        if (definition.Resources.FirstOrDefault(r => r.Id == row.Follows) is not { } resource)
            return (
                at.At,
                $"{Diagnostic.Shown(at.Text)} is not a resource of this file",
                "write the kind:nickname of the resource whose owner pushes"
            );
        if (!resource.IsExclusive)
            return (
                at.At,
                $"{resource.Id} may run on several nodes at once, so it has no owner to push from",
                $"add {resource.Id}, exclusive=yes to [CM_OPTIONS], or follow an address"
            );
        var homes = definition.Nodes.Count(n => n.HomeResources.Contains(resource.Id));
        if (homes != 1)
            return (at.At, $"{resource.Id} is at home on {homes} nodes", "follow a resource with one home");
        // The row outlasts the removal of the other node of two, for the node that joins next.
        return definition.Nodes.Length == 1 || definition.Nodes.Any(n => n.Backups.Any(b => b.Resource == resource.Id))
            ? null
            : (at.At, $"{resource.Id} has no backup node to push to", "list it in node_backup_* of one");
    }

    private (SourcePosition At, string What, string Remedy)? Routes(ReplicationDefinition row, KeyValues options)
    {
        var named = new HashSet<string>(StringComparer.Ordinal);
        foreach (var route in row.Routes)
        {
            var at = options.PositionOf("via");
            if (route is not [var node, var address] || !IsAddress(address))
            {
                return (
                    at,
                    $"{Diagnostic.Shown(string.Join(':', route))} is not NODE:ADDRESS",
                    "write for example via=n1:10.9.0.1 n2:10.9.0.2"
                );
            }
            if (!named.Add(node))
                return (at, $"via names {Diagnostic.Shown(node)} twice", "give it one address");
            // No error, so that the row outlives the removal of a node.
            if (!definition.Nodes.Any(n => n.Id.Value == node))
                bag.Warn(at, $"via names {Diagnostic.Shown(node)}, which is not a node", "correct or remove it");
        }
        return null;

        static bool IsAddress(string text) =>
            IPAddress.TryParse(text, out var parsed)
            && (text.Contains(':', StringComparison.Ordinal) ? text.All(IsOfIpV6) : parsed.ToString() == text);

        static bool IsOfIpV6(char c) => c == ':' || char.IsAsciiHexDigit(c);
    }

    private static bool Overlap(string a, string b) =>
        (a + "/").StartsWith(b + "/", StringComparison.Ordinal)
        || (b + "/").StartsWith(a + "/", StringComparison.Ordinal);
}
