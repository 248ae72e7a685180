namespace Drcm.Cli.Watching.Status;

/// <summary>The choice of columns for a terminal that is too narrow for the whole status.</summary>
internal static class NarrowTables
{
    /// <summary>Columns that the whole page needs. A narrower terminal shows less, so that no words are
    /// broken.</summary>
    private const int WidthForEverything = 130;

    /// <summary>If the terminal is narrower, the tables have no reasons. <c>drcm why</c> shows them.</summary>
    private const int WidthForReasons = 90;

    /// <summary>If the terminal is narrower, the tables show only which resource runs where.</summary>
    private const int WidthForTimes = 75;

    /// <summary>Columns that a reason needs to be readable when it is wrapped.</summary>
    private const int ReasonWidth = 30;

    /// <summary>A longer description, such as a command line, would leave no room for the others.</summary>
    private const int DescriptionMax = 24;

    /// <summary>The status with short descriptions: the number of an address, the unit of a service.</summary>
    public static ClusterStatus Shortened(ClusterStatus status, int width) =>
        width >= WidthForEverything
            ? status
            : status with
            {
                Slots = [.. status.Slots.Select(slot => slot with { Description = Short(slot) })],
            };

    public static TableModel Fitted(TableModel table, ClusterStatus status, int width, bool isVerbose)
    {
        if (width >= WidthForEverything)
            return table;
        table = table.Without("HOSTNAME").Without("ADDRESS").WithoutEmpty("WHAT");
        if (width < WidthForReasons)
            table = table.Without("WHY").Without("WHY NOT");
        if (width < WidthForReasons && !isVerbose)
        {
            var versions = status.Nodes.Select(node => node.Version).OfType<string>().Distinct(StringComparer.Ordinal);
            table = (versions.Skip(1).Any() ? table : table.Without("VERSION")).Without("HEARD");
        }
        if (width < WidthForTimes)
            table = table.Without("SINCE").Without("HEARD").Without("VERSION").Without("HOME");
        if (!table.Headers.Contains("WHAT", StringComparer.Ordinal))
            return table;
        TableModel[] choices = [table, table.Without("SINCE"), table.Without("SINCE").Without("HOME")];
        return Array.Find(choices, choice => WidthOf(choice) <= width) ?? table.Without("WHAT");
    }

    /// <summary>The description of an address is <c>ADDRESS</c> or <c>INTERFACE ADDRESS/MASK</c>.</summary>
    private static string Short(SlotLine slot) =>
        slot.Kind == "ip" ? slot.Description.Split(' ')[^1].Split('/')[0]
        : slot.Description.Length <= DescriptionMax ? slot.Description
        : $"{slot.Description[..(DescriptionMax - 3)]}...";

    /// <summary>Each column is followed by two blanks.</summary>
    private static int WidthOf(TableModel table) =>
        table
            .Headers.Select(
                (header, i) =>
                    header == "WHY"
                        ? ReasonWidth
                        : table.Rows.Select(row => row[i].Text.Length).Append(header.Length).Max()
            )
            .Sum(length => length + 2);
}
