using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Requests;

/// <summary>An alert is recorded in the log before it is sent. A later leader finds it there and does not send it
/// again.</summary>
internal static class AlertCommands
{
    public static void Raise(Plan plan, RaiseAlerts command)
    {
        foreach (var notice in command.Notices)
        {
            plan.Emit(
                new AlertRaised(
                    notice.Key,
                    notice.Step,
                    notice.Number,
                    notice.Severity,
                    notice.Since,
                    Words.Clip(notice.What, AlertNotice.WhatCharsMax),
                    Words.Clip(notice.Why, AlertNotice.WhyCharsMax),
                    notice.Rows,
                    command.By,
                    command.Incarnation
                ),
                Why(notice, command.By)
            );
        }
    }

    public static void Report(Plan plan, ReportDelivery command)
    {
        var text = Words.Clip(command.Text);
        if (command.Outcome == DeliveryOutcome.Sent)
            plan.Emit(
                new AlertSent(text, command.Row, command.UpTo, command.By),
                $"{command.By} told {command.Row}: {text}"
            );
        else
        {
            var isDisabled = command.Outcome == DeliveryOutcome.Disabled && plan.State.Level >= FeatureLevel.Second;
            var isFinal = command.Outcome != DeliveryOutcome.Failing;
            var next =
                isDisabled ? $"its alerts are disabled; 'drcm alerts test {command.Row}' enables them"
                : isFinal ? "this is not tried again"
                : "it is tried again";
            plan.Emit(
                new AlertFailed(command.Row, command.UpTo, command.By, text, isFinal) { IsDisabled = isDisabled },
                $"{command.By} could not send an alert to {command.Row}: {text}; {next}"
            );
        }
    }

    public static void Silence(Plan plan, SilenceAlerts command)
    {
        if (!IsKnown(plan.State, command.Subject) && ServicesOf(plan.State, command.Subject) is [var service])
            command = command with { Subject = service.Id.ToString() };
        if (!IsKnown(plan.State, command.Subject))
        {
            plan.Refuse(
                RefusalCode.NotFound,
                $"{command.Subject} is neither a node nor a resource of this cluster, nor '{AlertState.Everything}'; "
                    + "'drcm status' lists them"
            );
            return;
        }
        var isLifted = command.Until == DateTimeOffset.MinValue;
        plan.EmitAndAnswer(
            new AlertSilenced(command.Subject, command.Until, command.By),
            isLifted
                ? $"{command.By}: alerts of {command.Subject} are sent again"
                : $"{command.By}: alerts of {command.Subject} are not sent until "
                    + $"{command.Until.ToUniversalTime():yyyy-MM-dd HH:mm:ss} UTC"
        );
    }

    private static ServiceDefinition[] ServicesOf(ClusterState state, string unit) =>
        [
            .. (state.Definition?.Resources ?? [])
                .OfType<ServiceDefinition>()
                .Where(s => ServiceDefinition.IsSameUnit(s.ServiceName, unit)),
        ];

    private static bool IsKnown(ClusterState state, string name) =>
        name == AlertState.Everything
        || state.Nodes.ContainsKey(new NodeId(name))
        || state.Slots.Keys.Any(s =>
            s.ToString() == name || s.Resource.ToString() == name || s.Resource.Nickname == name
        )
        || state.Definition?.Groups.Any(g => g.Name == name) == true
        || AlertState.Of(state).Silences.ContainsKey(name);

    private static string Why(AlertNotice notice, NodeId by)
    {
        var whom = notice.Rows.IsEmpty
            ? "no alert is sent, because of a silence"
            : $"{by} alerts {string.Join(", ", notice.Rows)}";
        return notice.Step switch
        {
            AlertStep.Opened => $"{notice.What}: {whom}",
            AlertStep.Repeated => $"{notice.What}, still: {whom} again",
            AlertStep.Recovered => $"over: {notice.What}: {whom}",
        };
    }
}
