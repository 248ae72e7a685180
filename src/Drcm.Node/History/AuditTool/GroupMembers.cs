using Drcm.Node.History.LogTool;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.History.AuditTool;

/// <summary>Reads the members of a group from cm.cfg, because a history of an earlier release has no groups.</summary>
internal static class GroupMembers
{
    /// <summary>If the arguments name a group of cm.cfg, adds its members to them.</summary>
    /// <param name="config">Path of cm.cfg; null: the default.</param>
    public static AuditArguments AddTo(AuditArguments arguments, string? config)
    {
        if (arguments.Resource is not { } resource || GroupDefinition.NicknameIn(resource) is not { } nickname)
            return arguments;
        var groups = LogPlace.Read(config)?.Definition?.Groups ?? [];
        return groups.FirstOrDefault(g => g.Nickname == nickname) is { } group
            ? arguments with
            {
                Members = [.. group.Members.Select(m => m.ToString())],
            }
            : arguments;
    }
}
