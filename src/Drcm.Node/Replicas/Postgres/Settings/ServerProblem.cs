namespace Drcm.Node.Replicas.Postgres.Settings;

/// <summary>Something that an administrator has to correct on a server.</summary>
/// <param name="Text">A clause with the place and the remedy. It is only for people; code reads the effect.</param>
internal sealed record ServerProblem(string Text, ProblemEffect Effect = ProblemEffect.None);

/// <summary>What a <see cref="ServerProblem"/> means for drcm's own decisions.</summary>
internal enum ProblemEffect
{
    None,

    /// <summary>Some commits do not wait for a replica.</summary>
    AsynchronousCommits,

    /// <summary>A reload applies nothing, so drcm cannot change the server's settings.</summary>
    IgnoresReloads,

    /// <summary>The server refuses drcm a new session.</summary>
    RefusesLogins,

    /// <summary>No replica could connect to the server.</summary>
    RefusesReplicas,
}
