using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Pacemaker;

/// <summary>Lists everything in a configuration of Pacemaker that the import has not used, so that nothing is lost
/// without a word. A setting that nobody has thought of is listed by itself.</summary>
internal sealed class CibRest(ImportedCluster cluster)
{
    /// <summary>Elements that only hold others. What is in them belongs to the resource around them.</summary>
    private static readonly string[] Holders =
    [
        "instance_attributes",
        "meta_attributes",
        "cluster_property_set",
        "operations",
        "utilization",
    ];

    private static readonly string[] Sections =
    [
        "configuration",
        "crm_config",
        "nodes",
        "resources",
        "constraints",
        "fencing-topology",
        "alerts",
        "acls",
        "tags",
        "rsc_defaults",
        "op_defaults",
    ];

    public void List(CibElement configuration) => List(configuration, "");

    /// <param name="owner">What the element belongs to, as people call it; empty: nothing.</param>
    private void List(CibElement element, string owner)
    {
        if (element.Name == CibElement.Pair)
            Leave(element, owner);
        else if (Sections.Contains(element.Name))
            ListAll(element, SectionName(element));
        else if (Holders.Contains(element.Name) && element.Children.All(c => c.Name != "rule"))
            ListAll(element, element.Name == "utilization" ? $"{owner} (utilization)" : owner);
        else if (element.IsTouched)
            ListParts(element, owner);
        else
            LeaveWhole(element, owner);
    }

    private void ListAll(CibElement element, string owner)
    {
        foreach (var child in element.Children)
            List(child, owner);
    }

    private static string SectionName(CibElement section) =>
        section.Name switch
        {
            "crm_config" => "cluster property",
            "rsc_defaults" or "op_defaults" => section.Name,
            _ => "",
        };

    private void ListParts(CibElement element, string owner)
    {
        // An operation has no name of its own.
        var name = element.Name == "op" ? owner : NameOf(element);
        foreach (var (attribute, value) in element.Unused.Where(a => !PacemakerHints.IsUsual($"{a.Name}={a.Value}")))
        {
            if (element.Name == "op")
                cluster.Leave(
                    $"{owner}: {PacemakerHints.Shown(attribute, value)} of {element["name"]} has no counterpart"
                );
            else
                cluster.Leave($"{name}: {PacemakerHints.Of(attribute, value)}");
        }
        ListAll(element, name);
    }

    /// <summary>People know resources and nodes by their names alone.</summary>
    private static string NameOf(CibElement element) =>
        element.Name switch
        {
            "node" => element["uname"],
            "primitive" or "group" => element.Id,
            _ => $"{element.Name} {element.Id}",
        };

    private void Leave(CibElement pair, string owner)
    {
        var (name, value) = (pair["name"], pair["value"]);
        if (!pair.IsTouched && !PacemakerHints.IsUsual(name) && !PacemakerHints.IsUsual($"{name}={value}"))
            cluster.Leave($"{owner}: {PacemakerHints.Of(name, value)}");
    }

    private void LeaveWhole(CibElement element, string owner)
    {
        var kind = element["class"] is { Length: > 0 } type ? type : element.Name;
        var name =
            element.Name == "op" ? element["name"]
            : owner.Length > 0 ? kind
            : $"{kind} {element.Id}".TrimEnd();
        var content = string.Join(' ', Content(element));
        var what = content.Length > 0 ? $"{name} ({content})" : name;
        cluster.Leave($"{(owner.Length > 0 ? $"{owner}: " : "")}{what}{PacemakerHints.Of(element)}");
    }

    /// <summary>All settings in an element, without its ID.</summary>
    private static IEnumerable<string> Content(CibElement element)
    {
        if (element.Name == CibElement.Pair)
            return [PacemakerHints.Shown(element["name"], element["value"])];
        if (element.Children.IsEmpty && element.Attributes.All(a => a.Name == "id"))
            return [element.Id];
        return element
            .Unused.Where(a => element.Name != "op" || a.Name != "name")
            .Select(a => a.Name == PcsConfig.Text ? Secrets.Shown(a.Value) : PacemakerHints.Shown(a.Name, a.Value))
            .Concat(element.Children.SelectMany(Content));
    }
}
