namespace Drcm.Cli.Migration.Import.Common;

/// <summary>A row of <c>[CM_CHECKS]</c>.</summary>
/// <param name="Target">What has to be good.</param>
/// <param name="Options">As <c>key=value</c>.</param>
internal sealed record ImportedCheck(string Nickname, string Target, ImmutableArray<string> Options)
{
    /// <summary>The name in <c>with</c>.</summary>
    public string Name => CheckDefinition.NameOf(Nickname);
}
