using System.Diagnostics;
using System.Text.Json;
using Drcm.StateMachine.Events;

namespace Drcm.Cli.Changing.Auth;

/// <summary><c>drcm auth rotate</c>: a new auth key on every live node, without downtime.</summary>
internal static class RotateCommand
{
    private const int DefaultTimeout = 60;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    public static Command Create()
    {
        var json = CommonOptions.Json();
        var timeout = new Option<int>("--timeout")
        {
            Description =
                "seconds to wait; the rotation then continues by itself, and the same command shows its progress",
            HelpName = "SECONDS",
            DefaultValueFactory = _ => DefaultTimeout,
        };
        var command = new Command(
            "rotate",
            "replace the auth key on all live nodes while the cluster runs. All nodes first accept the new "
                + "key, then send it, "
                + "then refuse the old one; each step waits for every live node. Copy the new key file by hand to "
                + "nodes that are down"
        )
        {
            timeout,
            json,
        };
        return command.Asking(
            async (parsed, client, cancellationToken) =>
                await RunAsync(
                    parsed.Terminal,
                    client,
                    TimeSpan.FromSeconds(parsed.GetValue(timeout)),
                    parsed.GetValue(json),
                    cancellationToken
                )
        );
    }

    private static async Task<int> RunAsync(
        Terminal terminal,
        ControlClient client,
        TimeSpan timeout,
        bool asJson,
        CancellationToken cancellationToken
    )
    {
        var started = Stopwatch.GetTimestamp();
        var progress = await client.RotateKeyAsync(cancellationToken);
        var wanted = progress.Fingerprint;
        SortedSet<string> leftOut = new(progress.LeftOut, StringComparer.Ordinal);
        if (!asJson)
            terminal.Out.WriteLine($"new key  SHA256:{wanted}");
        KeyStep? said = null;
        while (progress.Step != KeyStep.Done)
        {
            if (!asJson && said != progress.Step)
                terminal.Out.WriteLine(Sentence(progress.Step));
            said = progress.Step;
            if (Stopwatch.GetElapsedTime(started) > timeout)
                return GiveUp(terminal, progress, timeout, asJson);
            await Task.Delay(PollInterval, cancellationToken);
            progress = await ProgressAsync(client, progress, cancellationToken);
            leftOut.UnionWith(progress.LeftOut);
        }
        if (progress.Fingerprint != wanted)
        {
            throw new ControlException(
                "the leader changed before the rotation began; nothing was changed",
                "run the command again",
                ExitCodes.Failed
            );
        }
        if (asJson)
            terminal.Out.WriteLine(
                JsonSerializer.Serialize(progress with { LeftOut = [.. leftOut] }, ControlJson.Default.KeyProgress)
            );
        else
            terminal.Out.WriteLine("done     the old key is refused");
        foreach (var node in leftOut)
        {
            terminal.Error.WriteLine(
                $"drcm: {node} was down and does not have the new key: copy .auth/authkey to it from a node that is up "
                    + "(scp -p), then start drcmd there"
            );
        }
        return ExitCodes.Success;
    }

    /// <summary>While the leadership changes, no leader can answer; the previous progress is shown.</summary>
    private static async Task<KeyProgress> ProgressAsync(
        ControlClient client,
        KeyProgress before,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await client.KeyProgressAsync(cancellationToken);
        }
        catch (ControlException)
        {
            return before;
        }
    }

    private static int GiveUp(Terminal terminal, KeyProgress progress, TimeSpan timeout, bool asJson)
    {
        if (asJson)
            terminal.Out.WriteLine(JsonSerializer.Serialize(progress, ControlJson.Default.KeyProgress));
        terminal.Error.WriteLine(
            $"drcm: not complete after {timeout.TotalSeconds:0} s; it continues by itself, and drcm auth rotate "
                + "shows its progress"
        );
        foreach (var waiting in progress.WaitingFor)
            terminal.Error.WriteLine($"drcm: it waits for {waiting}");
        return ExitCodes.Failed;
    }

    private static string Sentence(KeyStep step) =>
        step switch
        {
            KeyStep.None => "take     every live node takes the new key",
            KeyStep.AcceptBoth => "accept   every live node accepts both keys",
            KeyStep.SendNew => "send     every live node sends the new key",
            KeyStep.RetireOld => "retire   every live node forgets the old key",
            _ => $"{step}",
        };
}
