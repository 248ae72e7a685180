using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Model.Keys;
using Drcm.StateMachine.Configuration.Reading.Places;

namespace Drcm.Cli.Help.Manuals;

/// <summary>The manual page cm.cfg(5): the grammar, a file to start from, and every key.</summary>
internal static class CmCfgPage
{
    public static string Text()
    {
        var page = new Roff("CM.CFG", 5, VersionCommand.Own)
            .Section("NAME")
            .Text("cm.cfg - nodes and resources of a drcm cluster")
            .Section("DESCRIPTION")
            .Text(
                "One file, the same on every node, by default /etc/drcm/cm.cfg. drcm config check reports every "
                    + "problem with line and remedy; drcm config apply applies a "
                    + "changed file to a running cluster. A file of the DataReel Cluster Manager 1.41 works unchanged."
            )
            .Paragraph(
                "A line is a [SECTION], a \"key = value\", or in sections of resources a row of values, separated by "
                    + "commas. A # begins a comment; write \\# for the character itself. "
                    + "The file is UTF-8; a comment that is not is read as Windows-1252, and written back as UTF-8. "
                    + "Write a value with a comma in double quotes, and a double quote in it twice, as in CSV. "
                    + "In a row of key=value, the quotes enclose both: \"key=a,b\". "
                    + "Blanks at the ends of a value are ignored. Single quotes, and quotes around a part of a value, "
                    + "are part of the value: a command passes them to its shell, and exclude reads them as a shell "
                    + "would. "
                    + "Flags may be written as 1 and 0, true and false, or yes and no."
            )
            .Section("EXAMPLE")
            .Text(
                "The output of drcm config template. Lines that begin with ## are examples of optional keys and rows."
            )
            .Example(ConfigTemplate.Text)
            .Section("RESOURCES")
            .Text("Rows of values:");
        foreach (var kind in KindLayout.All)
            page.Item($"[{kind.Section}]", $"{string.Join(", ", kind.Fields)}. {kind.Remark}");
        page.Paragraph(ShortRow.Remark).Paragraph(NodesValue.Remark).Section("KEYS");
        foreach (var section in KeyTable.All)
        {
            page.Subsection(section.Name).Text(section.Form);
            if (section.Remark.Length > 0)
                page.Paragraph(section.Remark);
            foreach (var key in section.Rows)
                page.Item(key.Name, Explained(key));
            if (section.Reserved.Count > 0)
                page.Paragraph($"Accepted, without effect in this release: {string.Join(", ", section.Reserved)}.");
        }
        return page.Section("FILES")
            .Item("/etc/drcm/cm.cfg", "the file")
            .Item("/etc/drcm/resources", "resource scripts")
            .Section("SEE ALSO")
            .Text("drcm(1), drcmd(8)")
            .ToString();
    }

    private static string Explained(ConfigKey key)
    {
        string[] facts =
        [
            key.Limits.Length > 0 ? $"{key.TypeText}, {key.Limits}" : key.TypeText,
            .. key.DefaultText.Length > 0 ? [$"default: {key.DefaultText}"] : Array.Empty<string>(),
            $"a change takes effect: {key.ChangeText}",
            .. key.Spellings.Select(s => $"also written {s}"),
        ];
        return $"{key.Meaning} ({string.Join("; ", facts)})";
    }
}
