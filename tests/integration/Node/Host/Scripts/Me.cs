using System.Diagnostics;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Scripts.Native;

namespace Drcm.Integration.Tests.Node.Host.Scripts;

/// <summary>The account that runs the tests: only root can run jobs and applications as somebody else.</summary>
internal static class Me
{
    private static readonly Account Account = Accounts.TryFindUser(Posix.EffectiveUser(), out var account)
        ? account
        : throw new InvalidOperationException(
            "the account that runs the tests has no name; give it a line in /etc/passwd"
        );

    public static string User => Account.Name;

    public static string Home => Account.Home;

    public static string Group { get; } = GroupName();

    private static string GroupName()
    {
        using var id = Process.Start(
            new ProcessStartInfo("id", "-gn") { UseShellExecute = false, RedirectStandardOutput = true }
        )!;
        return id.StandardOutput.ReadToEnd().TrimEnd();
    }
}
