using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Drcm.StateMachine.Configuration.Model.Keys;
using Drcm.StateMachine.Configuration.Model.Uses;

namespace Drcm.StateMachine.Configuration.Stored;

/// <summary>The canonical cm.cfg text of a <see cref="ClusterDefinition"/>: one spelling, every default written out.
/// <see cref="Stored.StoredText"/> reads the stored text, and describes how the format may grow.</summary>
/// <remarks>Lossless for every definition that a cm.cfg can express: values hold no line break and no blank at their
/// ends; D is a whole number of intervals. The <see cref="UseRule"/> is not part of cm.cfg, and only
/// <see cref="Under"/> adds it.</remarks>
public static class CanonicalText
{
    /// <summary>Cache of rendered texts. A daemon needs the text of its file several times, and a thousand resources
    /// take 20 ms.</summary>
    private static readonly ConditionalWeakTable<ClusterDefinition, string> Known = [];

    public static string Render(ClusterDefinition definition) =>
        Known.GetValue(definition, d => Render(d, local: null));

    /// <summary>Also renders the settings of this node. <c>drcm config show</c> prints this text, without the secrets
    /// of fence agents.</summary>
    public static string Render(ClusterDefinition definition, LocalSettings? local)
    {
        var bare = Write(definition, local, quotes: false);
        return (bare.NeedsQuotes ? Write(definition, local, quotes: true) : bare).ToString();
    }

    /// <summary>True if a value has a comma, or quotes that a reader would remove. Only releases of the second feature
    /// level can read such a text.</summary>
    public static bool NeedsQuotes(ClusterDefinition definition) =>
        Write(definition, local: null, quotes: false).NeedsQuotes;

    /// <summary>True if a stored text comes from the cm.cfg with that canonical text. They may differ in their
    /// <see cref="UseRule"/>, which no cm.cfg contains, and in a ranking that has not begun yet.</summary>
    public static bool AreOfSameFile(string stored, string file) =>
        StoredRule.Without(stored)
        == StoredRule.Without(StoredRanking.IsIn(stored) ? StoredRanking.With(file) : StoredRanking.Without(file));

    /// <summary>A canonical text as the log stores it, with the rule that the cluster has chosen.</summary>
    public static string Under(UseRule rule, string text) => StoredRule.With(text, rule);

    private static CanonicalWriter Write(ClusterDefinition definition, LocalSettings? local, bool quotes)
    {
        var ends = RankedRows.Ends(local is null ? definition.Unranked() : definition);
        if (local is not null)
            definition = GroupListing.Of(RankedRows.Rest(definition));
        var text = new CanonicalWriter(quotes).Append(
            quotes && local is null ? StoredSection.QuotedHead : StoredSection.Head
        );
        Pairs(text, ClusterKeys.All, definition);
        if (local is not null)
            Pairs(
                text,
                LocalKeys.All.Where(k => k.Name != LocalKeys.Watchdog || definition.SelfFence == SelfFence.Watchdog),
                local
            );
        foreach (var kind in KindLayout.All)
            RowsOf(
                text,
                kind.Section,
                definition.Resources.Where(r => r.Id.Kind == kind.Kind).Select(r => r.Columns.Concat(ends[$"{r.Id}"]))
            );
        if (!definition.Resources.IsEmpty)
            OptionRows(text, KindLayout.All.SelectMany(k => definition.Resources.Where(r => r.Id.Kind == k.Kind)));
        RowsOf(text, GroupDefinition.Section, definition.Groups.Select(g => g.Values.Concat(ends[g.Name])));
        RowsOf(text, CheckDefinition.Section, definition.Checks.Select(c => c.Values));
        foreach (var lines in definition.ServerLines.GroupBy(l => l.Section))
            RowsOf(text, lines.Key, lines.Select(l => (string[])[l.Database, l.Text]));
        RowsOf(text, ReplicationDefinition.Section, definition.Replications.Select(r => r.Values));
        RowsOf(text, "CM_ALERTS", definition.Alerts.Select(r => r.Values));
        foreach (var node in definition.Nodes)
            Pairs(
                text.Append("\n[CM_NODE]\n"),
                NodeKeys.All,
                local is null ? node : node with { Fence = node.Fence?.WithoutSecrets() }
            );
        RowsOf(text, StoredRanking.Section, StoredRanking.Rows(definition));
        return text;
    }

    private static void OptionRows(CanonicalWriter text, IEnumerable<ResourceDefinition> resources)
    {
        text.Append("\n[CM_OPTIONS]\n");
        foreach (var resource in resources)
            Row(text, OptionKeys.All.Pieces(resource).Prepend(resource.Id.ToString()));
    }

    /// <summary>Writes a section with its rows. An empty section is left out, so that the text and its digest stay as
    /// earlier releases write them.</summary>
    private static void RowsOf(CanonicalWriter text, string section, IEnumerable<IEnumerable<string>> rows)
    {
        foreach (var (i, row) in rows.Index())
        {
            if (i == 0)
                text.Append("\n[").Append(section).Append("]\n");
            Row(text, row);
        }
    }

    private static void Pairs<TOwner>(CanonicalWriter text, IEnumerable<ConfigKey<TOwner>> keys, TOwner owner)
    {
        foreach (var key in keys)
        {
            var values = key.Write(owner);
            if (!values.IsEmpty)
                Pair(text, key.Name, key.IsList ? text.Joined(values) : values[0]);
        }
    }

    private static void Row(CanonicalWriter text, IEnumerable<string> values) => text.Line(text.Joined(values));

    private static void Pair(CanonicalWriter text, string key, string value) => text.Line($"{key} = {value}");

    /// <summary>The canonical text of one resource; <see cref="StoredText.ReadResource"/> is the inverse.</summary>
    public static string RenderResource(ResourceDefinition resource)
    {
        // Values that the first release stored without quotes stay without them, because that release may be installed
        // again.
        var quotes = resource.Columns.Any(v => v.Contains(','));
        var text = new CanonicalWriter(quotes)
            .Append(quotes ? StoredSection.QuotedHead : StoredSection.Head)
            .Append("udpport = 1\ntcpport = 1\n");
        text.Append("[").Append(KindLayout.Of(resource.Id.Kind).Section).Append("]\n");
        Row(text, resource.Columns);
        OptionRows(text, [resource]);
        // The first release refuses a text without a node. It must refuse this one, because it would read a value with
        // a comma as two values.
        if (quotes)
            return text.ToString();
        text.Append("\n[CM_NODE]\nnodename = n\nhostname = n\nkeep_alive_ip = 192.0.2.1\n");
        Pair(text, KindLayout.Of(resource.Id.Kind).HomeKey, resource.Id.Nickname);
        return text.ToString();
    }
}

/// <summary>The SHA-256 of the canonical text, in lower-case hex. Nodes compare it to check that they use the same
/// configuration.</summary>
public static class ConfigDigest
{
    public static string Of(ClusterDefinition definition) => OfText(CanonicalText.Render(definition));

    /// <param name="canonicalText">Text from <see cref="CanonicalText.Render(ClusterDefinition)"/>, or as the log
    /// stores it.</param>
    public static string OfText(string canonicalText) =>
        Convert.ToHexStringLower(
            SHA256.HashData(Encoding.UTF8.GetBytes(StoredRule.Without(StoredRanking.Without(canonicalText))))
        );
}

/// <summary>Builds a <see cref="CanonicalText"/>, and notes whether its values need quotes.</summary>
/// <param name="quotes">True: values that contain a comma or begin with a double quote are written in double quotes.
/// False: all values are written without quotes, as in the first release.</param>
internal sealed class CanonicalWriter(bool quotes)
{
    private readonly StringBuilder _text = new();

    /// <summary>True if a value so far would be misread without quotes.</summary>
    public bool NeedsQuotes { get; private set; }

    public CanonicalWriter Append(string text)
    {
        _text.Append(text);
        return this;
    }

    public void Line(string text) => Append(text.Replace("#", "\\#", StringComparison.Ordinal)).Append("\n");

    /// <summary>The values of a row or a list.</summary>
    public string Joined(IEnumerable<string> values) => string.Join(", ", values.Select(Spelt));

    public override string ToString() => _text.ToString();

    private string Spelt(string value)
    {
        NeedsQuotes |= QuotedValue.IsNeeded(value);
        return quotes && (value.Contains(',') || value.StartsWith('"')) ? QuotedValue.Add(value) : value;
    }
}
