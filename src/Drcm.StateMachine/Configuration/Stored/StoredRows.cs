using Drcm.StateMachine.Configuration.Model.Keys;

namespace Drcm.StateMachine.Configuration.Stored;

/// <summary>Rows of <c>[CM_GROUPS]</c>, <c>[CM_CHECKS]</c>, <c>[CM_REPLICATION]</c> and <c>[CM_ALERTS]</c>.</summary>
internal static class StoredRows
{
    public static GroupDefinition Group(StoredLine line)
    {
        if (line.Values() is not [var nickname, .. var members])
            throw line.Damaged("a row is too short");
        return new GroupDefinition(
            nickname,
            [
                .. members.Select(m =>
                    ResourceId.TryParse(m, out var id) ? id : throw line.Unknown($"unknown resource {m}")
                ),
            ]
        );
    }

    public static CheckDefinition Check(StoredLine line)
    {
        if (line.Values() is not [var nickname, var target, .. var rest])
            throw line.Damaged("a row is too short");
        return CheckKeys.All.ReadStored(
            StoredPairs.Of(line, rest),
            new CheckDefinition { Nickname = nickname, Target = target }
        );
    }

    public static ServerLine OfServer(string section, StoredLine line) =>
        line.Values() is [var database, var text]
            ? new ServerLine(section, database, text)
            : throw line.Damaged("a row has not two values");

    public static ReplicationDefinition Replication(StoredLine line)
    {
        if (line.Values() is not [var name, var resource, var directory, var mode, .. var rest])
            throw line.Damaged("a row is too short");
        var group = GroupDefinition.NicknameIn(resource);
        var row = new ReplicationDefinition
        {
            Name = name,
            Group = group ?? "",
            Follows =
                ResourceId.TryParse(resource, out var follows) || group is not null
                    ? follows
                    : throw line.Unknown($"unknown resource {resource}"),
            Directory = directory,
            Mode = mode switch
            {
                "mirror" => ReplicationMode.Mirror,
                "copy" => ReplicationMode.Copy,
                _ => throw line.Unknown($"unknown word {mode}"),
            },
        };
        return ReplicationKeys.All.ReadStored(StoredPairs.Of(line, rest), row);
    }

    public static AlertRow Alert(StoredLine line)
    {
        var values = line.Values();
        var row = new AlertRow
        {
            Channel = values[0] switch
            {
                "mail" => AlertChannel.Mail,
                "text" => AlertChannel.Text,
                "webhook" => AlertChannel.Webhook,
                "exec" => AlertChannel.Exec,
                _ => throw line.Unknown($"unknown word {values[0]}"),
            },
        };
        // Release 370a1c6 reads \# as # twice in these values, so that text after a backslash means the same on every
        // node.
        var keys = values.Skip(1).Select(v => v.Replace("\\#", "#", StringComparison.Ordinal));
        return AlertKeys.All.ReadStored(StoredPairs.Of(line, keys), row);
    }
}
