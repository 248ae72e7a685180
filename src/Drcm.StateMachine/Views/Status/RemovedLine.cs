namespace Drcm.StateMachine.Views.Status;

/// <summary>A host that is no node of the cluster, and still connects to the answering node.</summary>
/// <param name="Node">The name that it gives, or that it had.</param>
/// <param name="HasKey">True if it has the cluster's auth key.</param>
public sealed record RemovedLine(string Node, string Address, bool HasKey);
