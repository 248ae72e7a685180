using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Text;

namespace Drcm.Cli.Watching.Events;

/// <summary>One event as one line for people, in local time.</summary>
internal static class EventText
{
    public static string Line(Terminal terminal, EventLine line)
    {
        var text = terminal.Fit(EventSentence.Of(line, TimeText.Exact(line.At)));
        // Escape sequences have no width, so they are added after the wrapping.
        return terminal.HasColour && text.Split(line.Event, 2) is [var before, var after]
            ? before + Painted(line.Event, ToneOf(line)) + after
            : text;
    }

    /// <summary>Colour of an event, so that important ones stand out.</summary>
    public static Tone ToneOf(EventLine line) =>
        line switch
        {
            { IsEffective: false } or { Event: EventLines.GapName } => Tone.Faint,
            { Event: "node.down" or "resource.unknown" or "quorum.solo_entered" } => Tone.Bad,
            {
                Event: "resource.failed"
                    or "node.standby"
                    or "node.fenced"
                    or "node.fencing_failed"
                    or "cluster.recovered"
                    or "node.original_heard"
                    or "cron.missed"
                    or "cron.interrupted"
                    or "maintenance.entered"
                    or "slot.revoked"
            } => Tone.Warn,
            { Event: "node.up" or "resource.started" or "node.activated" or "maintenance.left" } => Tone.Good,
            _ => Tone.Plain,
        };

    private static string Painted(string text, Tone tone) =>
        tone switch
        {
            Tone.Plain => text,
            Tone.Good => $"\e[32m{text}\e[0m",
            Tone.Warn => $"\e[33m{text}\e[0m",
            Tone.Bad => $"\e[1;31m{text}\e[0m",
            Tone.Faint => $"\e[2m{text}\e[0m",
        };
}
