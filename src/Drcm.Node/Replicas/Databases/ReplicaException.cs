namespace Drcm.Node.Replicas.Databases;

/// <summary>This node's server of a database cannot do what is asked. The message has the remedy, if drcm knows
/// one.</summary>
internal class ReplicaException(string message, Exception? inner = null) : Exception(message, inner);
