namespace Drcm.StateMachine.Views.Protocol;

/// <summary>The words for <see cref="ControlProtocol.DatabaseJob"/>, which are also those of the commands.</summary>
public static class DatabaseJobs
{
    public const string Restart = "restart";
    public const string Reload = "reload";
    public const string Switchover = "switchover";
    public const string Reinit = "reinit";

    /// <summary>Cancels the other jobs of the database.</summary>
    public const string Cancel = "cancel";

    /// <summary>Restores to the time in <c>at</c>, or opens the folder in <c>file</c>, and replaces nothing.</summary>
    public const string Restore = "restore";

    /// <summary>The same, as far as it is not done yet; then these data replace the database.</summary>
    public const string UseRestored = "restore_use";

    /// <summary>Ends the server of the folder in <c>file</c>, or deletes what drcm has restored.</summary>
    public const string DiscardRestored = "restore_discard";

    /// <summary>Restores into a folder of its own, checks the data, deletes them, and records the result.</summary>
    public const string Rehearse = "restore_rehearse";

    /// <summary>Upgrades to the major version in <c>name</c>.</summary>
    public const string Upgrade = "upgrade";

    /// <summary>Makes the checks of that, and removes what they have made.</summary>
    public const string CheckUpgrade = "upgrade_check";
}
