using Drcm.StateMachine.Configuration.Model.Uses;

namespace Drcm.StateMachine.Configuration.Reading;

/// <summary>Reports an option <c>answers</c> that asks a floating address which may be on another node. The service
/// would never finish its start, or be judged by the answers of another host.</summary>
internal static class AnswersCheck
{
    public static void Check(ClusterDefinition definition, OptionRows options, DiagnosticBag bag)
    {
        foreach (var resource in definition.Resources.Where(r => r.Answers.Length > 0))
        {
            if (
                bag.HasFatal
                || !Addresses.TryNormalize(CheckTarget.OfAnswers(resource.Answers)?.Host ?? "", out var asked)
                || definition
                    .Resources.OfType<IpAddressDefinition>()
                    .FirstOrDefault(row => row.NormalAddresses.Contains(asked, StringComparer.Ordinal))
                    is not { } ip
                || StartOrder.IsAfter(Topology.Of(definition).After, resource.Id, ip.Id)
            )
                continue;
            bag.Error(
                options.Of(resource.Id)!.PositionOf("answers"),
                $"answers asks the floating address {asked}, but {resource.Id} does not start after {ip.Id} on its "
                    + "node",
                $"ask localhost, or put {ip.Id} before {resource.Id} in one group"
            );
        }
    }
}
