namespace Drcm.Cli.Migration.Import.Pacemaker;

/// <summary>A group or a single resource of Pacemaker that was imported.</summary>
/// <param name="Name">Its name in cm.cfg: <c>service:web</c>, <c>group:pg</c>.</param>
/// <param name="Members">The resources of a group in start order, each with its ID; a single resource has
/// itself.</param>
internal sealed record PacemakerUnit(
    CibElement Element,
    string Name,
    ImmutableArray<(string Id, ResourceId Resource)> Members
)
{
    public string Id => Element.Id;

    public bool IsGroup => Element.Name == "group";

    /// <summary>True for the ID of the group or of a member.</summary>
    public bool Has(string id) => Id == id || Members.Any(m => m.Id == id);

    /// <summary>The name in cm.cfg of the group or of a member.</summary>
    public string NameOf(string id) => Id == id ? Name : Members.First(m => m.Id == id).Resource.ToString();

    /// <summary>The sum for all members, as Pacemaker adds it.</summary>
    public long Stickiness(PacemakerDefaults defaults)
    {
        const string name = "resource-stickiness";
        var own = Element.Take(PacemakerDefaults.Meta, name);
        return CibScore.Sum(
            Element
                .All("primitive")
                .Select(p =>
                    CibScore.Of((IsGroup ? p.Take(PacemakerDefaults.Meta, name) : null) ?? own ?? defaults.Stickiness)
                    ?? 0
                )
        );
    }
}
