namespace Drcm.StateMachine.Configuration.Model;

/// <summary>The things that a <see cref="ResourceDefinition.Identity"/> names. Each of them has one holder at a time
/// (O14). Only a row with several addresses names more than one: <c>ip:10.1.0.50|ip:10.2.0.50</c>.</summary>
internal static class IdentityParts
{
    /// <summary>The parts of an identity; none for the empty one.</summary>
    public static string[] Of(string identity)
    {
        if (identity.Length == 0)
            return [];
        return IsList(identity) ? identity.Split(AddressList.Separator) : [identity];
    }

    public static bool Has(string? identity, string part) =>
        identity is not null && Array.IndexOf(Of(identity), part) >= 0;

    public static bool Overlap(string one, string other) => Array.Exists(Of(one), part => Has(other, part));

    /// <summary>A bar alone does not tell, because paths and the interfaces of a link-local address may have
    /// one.</summary>
    private static bool IsList(string identity) =>
        identity.StartsWith("ip:", StringComparison.Ordinal) && identity.Contains("|ip:", StringComparison.Ordinal);
}
