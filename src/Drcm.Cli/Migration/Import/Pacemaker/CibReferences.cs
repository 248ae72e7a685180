namespace Drcm.Cli.Migration.Import.Pacemaker;

/// <summary>Puts what a configuration names by its ID in the places that name it: templates of resources, and sets of
/// attributes or operations (<c>id-ref</c>).</summary>
internal sealed class CibReferences
{
    private const string Reference = "id-ref";
    private const string Template = "template";

    private readonly ILookup<string, CibElement> _byId;

    private CibReferences(CibElement cib) => _byId = cib.All().ToLookup(e => e.Id);

    public static CibElement Resolve(CibElement cib) => new CibReferences(cib).Resolved(cib);

    private CibElement Resolved(CibElement element)
    {
        if (Find(element[Reference], element.Name) is { } target)
            return Copy(target, target.Children);
        if (element.Name == "primitive" && Find(element[Template], Template) is { } template)
            return Filled(element, template);
        return Copy(element, element.Children.Where(c => !IsUsed(c)).Select(Resolved));
    }

    private CibElement? Find(string id, string name) =>
        id.Length == 0 ? null : _byId[id].FirstOrDefault(e => e.Name == name);

    private bool IsUsed(CibElement element) =>
        element.Name == Template
        && _byId.SelectMany(e => e).Any(e => e.Name == "primitive" && e[Template] == element.Id);

    /// <summary>The resource with what only its template has.</summary>
    private CibElement Filled(CibElement primitive, CibElement template)
    {
        var sets = template.Children.Select(set =>
        {
            var given = primitive.Children.Where(c => c.Name == set.Name).SelectMany(c => c.Children).ToArray();
            return Resolved(Copy(set, set.Children.Where(c => !Array.Exists(given, o => IsSame(o, c)))));
        });
        var own = primitive.Attributes.Where(a => a.Name != Template);
        var common = template.Attributes.Where(a => a.Name != "id");
        return new CibElement(primitive.Name, [.. own, .. common], [.. primitive.Children.Select(Resolved), .. sets]);
    }

    private static bool IsSame(CibElement one, CibElement other) =>
        one.Name == other.Name && one["name"] == other["name"] && one["interval"] == other["interval"];

    private static CibElement Copy(CibElement element, IEnumerable<CibElement> children) =>
        new(element.Name, element.Attributes, [.. children]);
}
