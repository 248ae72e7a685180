using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Keepalived;

/// <summary>The account under which keepalived runs the scripts of a file.</summary>
/// <param name="entries">The whole file.</param>
internal sealed class KeepalivedUser(ImportedCluster cluster, ImmutableArray<KeepalivedEntry> entries)
{
    private const string Default = "keepalived_script";

    /// <summary>The account as <c>user:group</c>.</summary>
    /// <param name="own">What the script itself names: a user, and maybe a group; empty: nothing.</param>
    public string Of(ImmutableArray<string> own)
    {
        var globals = entries.FirstOrDefault(e => e.Name == "global_defs");
        var (common, isSecure) = (globals?.Find("script_user"), globals?.Find("enable_script_security"));
        common?.Use();
        isSecure?.Use();
        var words = own.IsEmpty ? common?.Words.RemoveAt(0) ?? [] : own;
        if (words.IsEmpty && isSecure is null)
        {
            cluster.Leave(
                $"user of the scripts: the files name none; keepalived takes {Default} if that user "
                    + "exists, and root otherwise; root is assumed"
            );
            return "root:root";
        }
        var user = words.IsEmpty ? Default : words[0];
        // A colon before the group only adds the other groups of the user.
        if (words.Length > 1 && words[1].TrimStart(':') is { Length: > 0 } group)
            return $"{user}:{group}";
        if (user != "root")
            cluster.Leave(
                $"group of the user {user}: keepalived takes his main group, which id -gn {user} prints; "
                    + $"{user} is assumed"
            );
        return $"{user}:{user}";
    }
}
