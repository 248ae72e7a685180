namespace Drcm.StateMachine.Views.Protocol.Joining;

/// <summary>The file in which <c>drcm node join</c> tells the new daemon that a person has agreed to the replacement
/// of a cluster. It has the value of the row.</summary>
public static class JoinAgreement
{
    public const string Ending = "@joined";

    /// <summary>Its path in the spool.</summary>
    public static string FileOf(ResourceId database) =>
        $"{database.Kind.Word()}/{Uri.EscapeDataString(database.Nickname)}{Ending}";
}
