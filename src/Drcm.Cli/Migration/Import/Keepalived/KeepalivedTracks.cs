using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Keepalived;

/// <summary>Converts what keepalived tracks to checks.</summary>
/// <param name="files">The files of all nodes. Any of them may define what is tracked.</param>
/// <param name="read">Returns the text of a script, or null.</param>
internal sealed class KeepalivedTracks(
    ImportedCluster cluster,
    ImmutableArray<ImmutableArray<KeepalivedEntry>> files,
    Func<string, string?> read
)
{
    public const int WeightMax = 100;

    /// <summary>The check of each name in a block, with its weight in keepalived.</summary>
    private readonly Dictionary<(string Block, string Name), (ImportedCheck Check, int Weight)> _checks = [];

    /// <param name="name">Name of the instance or sync group.</param>
    /// <param name="owner">The instance or sync group, as each file has it.</param>
    /// <param name="lead">The greatest weight that moves nothing; null: weights do not count.</param>
    /// <returns>What <c>with</c> has to name.</returns>
    public ImmutableArray<string> Of(string name, ImmutableArray<KeepalivedEntry> owner, int? lead)
    {
        var names = ImmutableArray.CreateBuilder<string>();
        foreach (var tracked in KeepalivedTracked.Blocks.SelectMany(b => In(b, owner)))
        {
            var what = $"{tracked.Block} {tracked.Name} of {name}";
            var weight = lead is null ? 0 : tracked.Weight;
            if (Find(tracked, what, weight, owner.Length) is not { } check)
                continue;
            names.Add(check.Name);
            cluster.Carry($"{what} as {check.Name}");
            if (weight != 0 && Math.Abs(weight) <= lead)
                cluster.Leave(
                    $"{what}: its weight {weight} alone moved nothing, but {check.Name} does; remove it from "
                        + "with if it should not"
                );
        }
        return names.ToImmutable();
    }

    /// <summary>Gives the checks their weights, if they differ. One that has none in keepalived rules a node out, so it
    /// counts most.</summary>
    public void Weigh()
    {
        if (_checks.Values.DistinctBy(c => c.Weight).Count() < 2)
            return;
        foreach (var (check, weight) in _checks.Values)
        {
            var option = $"weight={(weight == 0 ? WeightMax : Math.Min(weight, WeightMax))}";
            cluster.Checks[cluster.Checks.IndexOf(check)] = check with { Options = check.Options.Add(option) };
        }
    }

    /// <summary>The import cannot know whether a script or a URL looks for a role.</summary>
    public void MentionRoles()
    {
        if (cluster.Checks.Exists(c => CheckTarget.Parse(c.Target)?.Kind is CheckKind.Program or CheckKind.Http))
            cluster.Carry("checks that should pass on all nodes; add expect=one to one that passes only on a primary");
    }

    /// <summary>An address follows the carrier of its own interface anyway, so that one needs no check.</summary>
    private IEnumerable<KeepalivedTracked> In(string block, ImmutableArray<KeepalivedEntry> owner)
    {
        var lines = new List<KeepalivedEntry>();
        foreach (var instance in owner)
        {
            foreach (var list in instance.Block.Where(b => b.Name == block))
            {
                list.Use();
                foreach (var line in list.Block)
                    line.Use();
                var own = block == KeepalivedTracked.Interface ? instance.Find("interface")?.Value : null;
                lines.AddRange(list.Block.Where(l => l.Name != own));
            }
        }
        return lines
            .GroupBy(l => l.Name)
            .Select(same => new KeepalivedTracked(block, [.. same])
            {
                Definitions =
                [
                    .. files
                        .SelectMany(f => f.Select(e => (Entry: e, File: f)))
                        .Where(d => KeepalivedTracked.IsDefinition(d.Entry.Name, block) && d.Entry.Value == same.Key),
                ],
            });
    }

    /// <param name="nodes">How many nodes have the instance.</param>
    /// <returns>Null: it is listed as left.</returns>
    private ImportedCheck? Find(KeepalivedTracked tracked, string what, int weight, int nodes)
    {
        var key = (tracked.Block, tracked.Name);
        if (!_checks.TryGetValue(key, out var known))
        {
            var nickname = cluster.FreeCheck(tracked.Name);
            var check =
                tracked.Block == KeepalivedTracked.Interface
                    ? Interface(tracked, what, nickname, nodes)
                    : Defined(tracked, what, nickname, weight);
            if (check is null)
                return null;
            cluster.Checks.Add(check);
            _checks[key] = known = (check, Math.Abs(weight));
        }
        if (known.Weight != Math.Abs(weight))
            cluster.Leave($"{what}: its weight is {weight} there; a check counts the same for every resource");
        return known.Check;
    }

    private ImportedCheck? Interface(KeepalivedTracked tracked, string what, string nickname, int nodes)
    {
        if (tracked.Lines.Length >= nodes && !tracked.IsReverse)
            return new ImportedCheck(nickname, $"interface {tracked.Name}", []);
        cluster.Leave(
            tracked.IsReverse
                ? $"{what}: no check wants an interface to be down"
                : $"{what}: not every node tracks it, and a check looks on all of them; if all have it, write "
                    + $"{tracked.Name}, interface {tracked.Name} into [CM_CHECKS]"
        );
        return null;
    }

    private ImportedCheck? Defined(KeepalivedTracked tracked, string what, string nickname, int weight)
    {
        if (tracked.Definitions.IsEmpty)
        {
            cluster.Leave($"{what}: no file says what it is");
            return null;
        }
        ImportedCheck?[] checks = tracked.IsReverse
            ? [null]
            :
            [
                .. tracked.Definitions.Select(d =>
                    new KeepalivedCheck(d.Entry, new KeepalivedUser(cluster, d.File)).Of(nickname, weight)
                ),
            ];
        if (checks[0] is not { } check)
        {
            foreach (var (entry, _) in tracked.Definitions)
                entry.Done();
            var lines = tracked.Definitions.SelectMany(d => d.Entry.Block).Select(e => e.Text).Distinct();
            cluster.Leave(
                $"{what} ({string.Join("; ", lines.Select(Secrets.Shown))}): no check asks the same; "
                    + "write a program that does "
                    + "into [CM_CHECKS] (docs/checks.md)"
            );
            return null;
        }
        foreach (var script in tracked.Definitions.Select(d => d.Entry.Find("script")).OfType<KeepalivedEntry>())
        {
            foreach (var warning in KeepalivedStop.Warnings(string.Join(' ', script.Words.Skip(1)), read))
                cluster.Leave($"{what}: {warning}");
        }
        string[] ways = [.. checks.OfType<ImportedCheck>().Select(c => c.Target).Distinct()];
        if (ways.Length > 1)
            cluster.Leave(
                $"{what}: the files differ ({string.Join("; ", ways.Select(Secrets.Shown))}), and a check is "
                    + "the same on every "
                    + $"node: {Secrets.Shown(check.Target)}"
            );
        if (
            CheckTarget.Parse(check.Target) is { Kind: CheckKind.Service or CheckKind.Process }
            && check.Options.Any(o => o.StartsWith("fall=", StringComparison.Ordinal) && o != "fall=1")
        )
        {
            cluster.Leave(
                $"{what}: it became the check '{check.Target}', which is bad as soon as that ends, "
                    + "whatever fall says; to let a quick restart pass, write the command in its place"
            );
        }
        return check;
    }
}
