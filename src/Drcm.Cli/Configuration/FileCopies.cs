using Drcm.Cli.Shell.Acting;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Protocol.Joining;

namespace Drcm.Cli.Configuration;

/// <summary>What happens to the scripts and templates that travel with a configuration.</summary>
internal sealed class FileCopies(ImmutableArray<FileCopy> copies)
{
    public static FileCopies None { get; } = new([]);

    /// <summary>One sentence for each file that does not arrive.</summary>
    public IEnumerable<string> LeftOut =>
        copies
            .Where(c => c.Outcome == CopyOutcome.LeftOut)
            .Select(c =>
                c.Path.Length == 0
                    ? $"{c.Node} gets no files: {c.Detail}"
                    : $"{c.Node}: {c.Path} is not copied: {c.Detail}"
            );

    private IEnumerable<FileCopy> Changes => copies.Where(c => c.Outcome is CopyOutcome.Added or CopyOutcome.Replaced);

    /// <summary>Asks what would be copied from the daemon's host to the other nodes.</summary>
    /// <param name="file">The cm.cfg that names the files.</param>
    public static Task<FileCopies> PlanAsync(ControlClient client, string file, CancellationToken cancellationToken) =>
        AskAsync(client, new ConfigFilesPreviewRequest(file), cancellationToken);

    /// <summary>One sentence for each file that is written.</summary>
    public IEnumerable<string> Written(bool isPlan = false) =>
        from copy in Changes
        let kept = copy.Detail.Length > 0 ? $", and {(isPlan ? "keep" : "keeps")} its own as {copy.Detail}" : ""
        select $"{copy.Node} {(isPlan ? "would get" : "has got")} {copy.Path}{kept}";

    /// <summary>Whether a finding of a node concerns a file that the node gets.</summary>
    public bool Mends(string node, string finding) =>
        Changes.Any(copy =>
            copy.Node == node
            && (
                finding.Contains($"{copy.Path} ", StringComparison.Ordinal)
                || finding.Contains($"{copy.Path}:", StringComparison.Ordinal)
            )
        );

    /// <summary>Carries this plan out, unless the leader would refuse the configuration.</summary>
    /// <param name="apply">The request that follows.</param>
    /// <returns>The exit code, if only the files change; null: the request is still to be sent.</returns>
    /// <exception cref="ControlException">A node has not got what the plan says.</exception>
    public async Task<int?> CopyAsync(
        Terminal terminal,
        ControlClient client,
        ConfigApplyRequest apply,
        ApplyOptions.Choices choices,
        CancellationToken cancellationToken
    )
    {
        if (!choices.WithFiles)
            return null;
        var forecast = await client.ForecastAsync(apply, cancellationToken);
        var isInForce = forecast.Refusal == RefusalCode.Unchanged.Word();
        if (!isInForce && !forecast.Refused.IsEmpty)
            return null;
        var done = choices.IsDryRun
            ? this
            : await AskAsync(client, new ConfigFilesRequest(apply.ConfigText), cancellationToken);
        var output = choices.AsJson ? terminal.Error : terminal.Out;
        foreach (var line in done.Written(choices.IsDryRun))
            output.WriteLine(line);
        if (done.LeftOut.Except(LeftOut, StringComparer.Ordinal).FirstOrDefault() is { } failure)
            throw new ControlException(failure, "cm.cfg was not applied; repeat the command", ExitCodes.Failed);
        if (!isInForce)
            return null;
        var answer = LeftOut.Any()
            ? CommandAnswer.Refused(RefusalCode.NotYet, "cm.cfg is in force already, but not every node has its files")
            : new CommandAnswer(CommandOutcome.Committed, 0, ["cm.cfg is in force already."]);
        return OperatorAction.Report(terminal, answer, choices.AsJson);
    }

    private static async Task<FileCopies> AskAsync(
        ControlClient client,
        ControlRequest request,
        CancellationToken cancellationToken
    )
    {
        var answers = client.AllAsync(request, cancellationToken);
        return new FileCopies([.. await answers.Select(a => a.Copy).OfType<FileCopy>().ToListAsync(cancellationToken)]);
    }
}
