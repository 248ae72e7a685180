using System.Runtime.CompilerServices;
using System.Xml.Linq;
using Drcm.Node.History.Audit;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Service.Alerts;
using Drcm.Node.Service.Http;
using Xunit;

namespace Drcm.Property.Tests.Project.Tidy;

/// <summary>docs/internals/neighbours.md describes what drcm expects of other programs. Its table of limits must have
/// the same rows as the table in this test, with the values of the code.</summary>
public sealed class NeighboursPageTests
{
    private static readonly string Root = Path.GetFullPath(Path.Combine(Here(), "../../../.."));

    /// <summary>Neighbour, limit, value: the first three cells of a row.</summary>
    private static readonly (string Neighbour, string Limit, object Value)[] Limits =
    [
        ("SMTP relay", "TCP connection", RelayChannel.ConnectTimeout),
        ("SMTP relay", "greeting, and each reply up to DATA", RelayChannel.DefaultReplyTimeout),
        ("SMTP relay", "each part of the mail, and the last reply", RelayChannel.LastReplyTimeout),
        ("SMTP relay", "one attempt as a whole, also by a mail program", AlertSender.RelayTimeout),
        ("SMTP relay", "silence after which the other rows are told", RowSender.SlowAfter),
        ("SMTP relay", "pause after a refusal for good (5yz)", RowSender.PauseForGood),
        ("webhook", "answer", AlertSender.TimeoutDefault),
        ("webhook", "pause after 429, 502 and 504 without `retry-after`", WebhookChannel.PauseDefault),
        ("webhook", "longest `retry-after` that counts", WebhookChannel.PauseMax),
        ("program (`exec`)", "its run", ProgramChannel.Timeout),
        ("login profile", "its run, before a shell of the application runs it itself", LoginShells.ProfileMax),
        ("browser", "open connections to a node", new HttpOptions(null, "").ConnectionsMax),
        ("wall clock", "years of a clock that was set", HostClock.Earliest.Year),
        ("wall clock", "speed at which the history follows a jump", HistoryClock.SpeedMax),
    ];

    private static string[] Lines => File.ReadAllLines(Path.Combine(Root, "docs/internals/neighbours.md"));

    [Fact]
    public void Limits_OnThePage_AreThoseOfTheCode()
    {
        var rows = Lines
            .SkipWhile(l => !l.StartsWith("## Limits", StringComparison.Ordinal))
            .Skip(1)
            .TakeWhile(l => !l.StartsWith('#'))
            .Where(l => l.StartsWith("| ", StringComparison.Ordinal))
            .Skip(2)
            .Select(l => string.Join(" | ", l.Split(" | ").Take(3)));

        Assert.Equal(
            Limits.Select(l => $"| {l.Neighbour} | {l.Limit} | {Text(l.Value)}").Order(StringComparer.Ordinal),
            rows.Order(StringComparer.Ordinal)
        );
    }

    [Fact]
    public void Versions_OfLibraries_AreThoseOfTheBuild()
    {
        var packages = XDocument
            .Load(Path.Combine(Root, "Directory.Packages.props"))
            .Descendants("PackageVersion")
            .ToDictionary(p => p.Attribute("Include")!.Value, p => p.Attribute("Version")!.Value);
        var named = Lines
            .Select(l => l.Split(" | "))
            .Where(c => c.Length > 2 && packages.ContainsKey(c[0].TrimStart('|', ' ')))
            .ToArray();

        Assert.NotEmpty(named);
        Assert.All(named, c => Assert.Equal(packages[c[0].TrimStart('|', ' ')], c[1]));
    }

    private static string Text(object value) =>
        value switch
        {
            TimeSpan { TotalHours: >= 1 } span => $"{span.TotalHours} h",
            TimeSpan { TotalMinutes: >= 1 } span => $"{span.TotalMinutes} min",
            TimeSpan { TotalSeconds: >= 1 } span => $"{span.TotalSeconds} s",
            TimeSpan span => $"{span.TotalMilliseconds} ms",
            _ => $"{value}",
        };

    private static string Here([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;
}
