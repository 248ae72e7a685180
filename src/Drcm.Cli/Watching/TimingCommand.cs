using System.Text.Json;
using Drcm.StateMachine.Views.Explanations;
using Drcm.StateMachine.Views.Text;

namespace Drcm.Cli.Watching;

/// <summary><c>drcm timing</c>: the worst pauses, the disks, what each setting would have cost, and the one to choose.
/// </summary>
internal static class TimingCommand
{
    public static Command Create()
    {
        var since = new Option<string>("--since")
        {
            Description = $"leave out earlier pauses: {TimeText.Help}",
            HelpName = "TIME",
        };
        var json = CommonOptions.Json();
        return new Command("timing", "the worst pauses of 35 days, and the timing to choose") { since, json }.Asking(
            async (parsed, client, cancellationToken) =>
            {
                var begin = TimeArgument.Of("--since", parsed.GetValue(since));
                var answer = await client.TimingAsync(begin, cancellationToken);
                if (parsed.GetValue(json))
                    parsed.Terminal.Out.WriteLine(JsonSerializer.Serialize(answer, ControlJson.Default.TimingAdvice));
                else
                    Print(parsed.Terminal, answer);
                return ExitCodes.Success;
            }
        );
    }

    private static void Print(Terminal terminal, TimingAdvice answer)
    {
        terminal.Say($"Hours with measurements: {answer.Hours}. Only the longest pause or delay of each hour counts.");
        if (!answer.Missing.IsEmpty)
            terminal.Say($"The measurements of {Words.List(answer.Missing)} are missing; see drcm status.");
        terminal.Out.WriteLine();
        if (!answer.Pauses.IsEmpty)
        {
            var pauses = answer.Pauses.Select(p =>
                (Cell[])[Seconds(p.LengthMs), p.Node, TimeText.Short(p.At, DateTimeOffset.Now), p.SeenBy]
            );
            terminal.Out.WriteLine(PlainTable.Render(new(["PAUSE", "NODE", "TIME", "SEEN BY"], [.. pauses])));
        }
        if (!answer.Disks.IsEmpty)
            terminal.Out.WriteLine(PlainTable.Render(new(["NODE", "FLUSH", "DISK"], [.. answer.Disks.Select(Row)])));
        string[] headers = ["DEAD AFTER", "SETTING", "TOLERATES", "LOST LEASES", "FALSE DEATHS", ""];
        terminal.Out.WriteLine(PlainTable.Render(new(headers, [.. answer.Settings.Select(Row)])));
        terminal.Say(answer.Advice);
    }

    private static Cell[] Row(SpoolDisk disk) =>
        [
            disk.Node,
            string.Create(CultureInfo.InvariantCulture, $"{disk.FlushMs:0.#} ms"),
            disk.IsHanging ? $"has hung for {Seconds(disk.WaitingMs)}"
            : disk.IsSlow ? "slow"
            : "good",
        ];

    private static Cell[] Row(TimingSetting setting) =>
        [
            Seconds(setting.DeadAfterMs),
            string.Create(CultureInfo.InvariantCulture, $"{setting.KeepAliveIntervalMs} ms x {setting.DeadNodeCount}"),
            Seconds(setting.ToleratedMs),
            $"{setting.LostLeases}",
            $"{setting.FalseDeaths}",
            setting switch
            {
                { IsPresent: true } => "present",
                { IsAdvised: true } => "advised",
                _ => "",
            },
        ];

    private static string Seconds(double milliseconds) => Words.Seconds(TimeSpan.FromMilliseconds(milliseconds));
}
