namespace Drcm.StateMachine.Views.Protocol;

/// <summary>The words for <see cref="ControlProtocol.DatabaseJob"/>, which are also those of the commands.</summary>
public static class DatabaseJobs
{
    public const string Restart = "restart";
    public const string Reload = "reload";
    public const string Switchover = "switchover";
    public const string Reinit = "reinit";
}
