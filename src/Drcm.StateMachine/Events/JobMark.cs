namespace Drcm.StateMachine.Events;

/// <summary>A job of one daemon, such as an upgrade of a database. What it has stopped starts again when that daemon is
/// gone. From <see cref="FeatureLevel.Fourth"/> on.</summary>
/// <param name="Title">Names the job for people.</param>
public sealed record JobMark(string Title, NodeId Node, Incarnation Incarnation)
{
    internal static JobMark? Field(ref StoredFields fields, JobMark? job) =>
        fields.HasValue(job is not null)
            ? fields.Part(job, static (ref f, j) => new(f.Text(j?.Title), f.Node(j?.Node), f.Run(j?.Incarnation)))
            : null;
}
