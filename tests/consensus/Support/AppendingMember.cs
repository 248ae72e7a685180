using System.Diagnostics;
using Drcm.Consensus.Engines.DotNext;
using Microsoft.Extensions.Logging.Abstractions;

namespace Drcm.Consensus.Tests.Support;

/// <summary>A member in a process of its own. While it leads, it appends and prints every acknowledgement, until it is
/// killed.</summary>
internal sealed class AppendingMember : IDisposable
{
    public const string Verb = "appending-member";
    private readonly Process _process;

    public AppendingMember(string name, DotNextLogCluster cluster)
    {
        var start = new ProcessStartInfo(Environment.ProcessPath!)
        {
            RedirectStandardOutput = true,
            RedirectStandardInput = true,
            UseShellExecute = false,
        };
        if (Path.GetFileNameWithoutExtension(Environment.ProcessPath!) == "dotnet")
        {
            start.ArgumentList.Add(typeof(AppendingMember).Assembly.Location);
        }

        foreach (
            var argument in (string[])
                [
                    Verb,
                    name,
                    cluster.DirectoryOf(name),
                    Text(cluster.Times),
                    .. cluster.Members.Select(m => $"{m.Key}={m.Value}"),
                ]
        )
        {
            start.ArgumentList.Add(argument);
        }

        _process = Process.Start(start)!;
    }

    /// <summary>Returns the next acknowledged payload; null if the process has ended.</summary>
    public async Task<string?> NextAcknowledgedAsync(CancellationToken cancellationToken) =>
        await _process.StandardOutput.ReadLineAsync(cancellationToken);

    public void Kill() => _process.Kill();

    public void Freeze() => ProcessSignals.Freeze(_process.Id);

    public async Task KillAsync(CancellationToken cancellationToken)
    {
        _process.Kill();
        await _process.WaitForExitAsync(cancellationToken);
    }

    public void Dispose()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
        }

        _process.Dispose();
    }

    public static async Task<int> RunAsync(string[] args)
    {
        var members = args[3..]
            .Select(a => a.Split('='))
            .ToDictionary(m => m[0], m => IPEndPoint.Parse(m[1]), StringComparer.Ordinal);
        var abandoned = new Thread(EndWithTheParent) { IsBackground = true };
        abandoned.Start();
        await using var log = new DotNextLog(
            new()
            {
                Self = args[0],
                Directory = args[1],
                Members = members,
                Keys = Secret.Keys(),
                Times = TimesOf(args[2]),
            },
            NullLogger.Instance
        );
        await log.StartAsync(CancellationToken.None);
        await foreach (var leadership in log.WatchLeadershipAsync(CancellationToken.None))
        {
            if (leadership.IsSelf)
            {
                await AppendAsync(log, args[0]);
            }
        }

        return 0;
    }

    private static string Text(ElectionTimes times) =>
        string.Join(
            ',',
            ((TimeSpan[])[times.Lower, times.Upper, times.Heartbeat, times.Request, times.Connect]).Select(t => t.Ticks)
        );

    private static ElectionTimes TimesOf(string text)
    {
        var times = text.Split(',')
            .Select(t => TimeSpan.FromTicks(long.Parse(t, CultureInfo.InvariantCulture)))
            .ToArray();
        return new(times[0], times[1], times[2], times[3], times[4]);
    }

    /// <summary>Ends this process when its standard input closes, which happens at any end of the parent.</summary>
    private static void EndWithTheParent()
    {
        while (Console.In.Read() >= 0) { }

        Environment.Exit(1);
    }

    private static async Task AppendAsync(DotNextLog log, string name)
    {
        var version = 0L;
        for (var number = 0; ; number++)
        {
            var payload = string.Create(CultureInfo.InvariantCulture, $"{name}-{number}");
            var outcome = await log.AppendAsync(version, LogClusterExtensions.Bytes(payload), CancellationToken.None);
            if (outcome.Status == AppendStatus.Committed)
            {
                await Console.Out.WriteLineAsync(payload);
            }
            else if (outcome.Status != AppendStatus.Stale)
            {
                return;
            }

            version = outcome.Index;
        }
    }
}
