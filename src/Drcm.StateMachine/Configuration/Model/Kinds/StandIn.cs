namespace Drcm.StateMachine.Configuration.Model;

/// <summary>Values for resources that <c>drcm demo</c> runs in place of those in a file. Their script only records its
/// calls.</summary>
/// <param name="Number">Differs for each resource.</param>
/// <param name="Name">Differs for each resource. Without characters that have a special meaning in a row, a path or a
/// shell.</param>
/// <param name="Directory">Everything that the resource touches is in this directory.</param>
/// <param name="Script">The script and its arguments, as shell text.</param>
/// <param name="Account"><c>user:group</c> that runs the script.</param>
public sealed record StandIn(int Number, string Name, string Directory, string Script, string Account);
