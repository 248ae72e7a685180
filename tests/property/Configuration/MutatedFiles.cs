namespace Drcm.Property.Tests.Configuration;

/// <summary>The sample files with random edits, like those of a careless person who knows the grammar.</summary>
internal static class MutatedFiles
{
    private const int EditsMax = 8;

    private static readonly string[] Texts =
    [
        .. Directory.GetFiles(TestData.Folder(), "*.cfg").Order(StringComparer.Ordinal).Select(File.ReadAllText),
    ];

    private static readonly string[] Splinters =
    [
        "",
        " ",
        "=",
        ",",
        "#",
        "\\",
        "\\#",
        "[",
        "]",
        "\n",
        ":",
        "0",
        "1",
        "-1",
        ";",
        "%",
        "'",
        "\"",
        "|",
        "\t",
        "\u00a0",
        "\r\n",
        "@",
        ".",
        "/",
        "lease_ms = 1\n",
        "voter = 0\n",
        "witness = 1\n",
        "dead_node_count = 3\n",
        "stop_budget_ms = 0.5\n",
        "keep_alive_interval_ms = 0.3\n",
        "arbitration_ip = none\n",
        "node_is_active = 0\n",
        ", exclusive=yes",
        ", failback=delay=5",
        "\n[CM_OPTIONS]\n",
        "\n[CM_ALERTS]\nmail, to=a\\\\#b\n",
        "\n[CM_ALERTS]\nexec, program=/x\\\\\\#y\n",
        "fence = x, a=\\\\#b, delay=0\n",
    ];

    public static string Text(SplitMix64 random)
    {
        var text = new StringBuilder(Texts[random.Below(Texts.Length)]);
        for (var edit = random.Below(EditsMax); edit >= 0; edit--)
        {
            var at = random.Below(text.Length + 1);
            // Half of the edits are at the beginning of a line, where whole lines fit.
            if (random.Below(2) == 0)
                at = text.ToString().LastIndexOf('\n', Math.Max(0, at - 1)) + 1;
            if (random.Below(4) == 0)
                text.Remove(at, Math.Min(random.Below(20), text.Length - at));
            text.Insert(at, Splinters[random.Below(Splinters.Length)]);
        }
        return text.ToString();
    }
}
