namespace Drcm.Node.Replicas.Databases;

/// <summary>This node's copy of a database cannot do what is asked. The message says what to do, if drcm knows
/// it.</summary>
internal class ReplicaException(string message, Exception? inner = null) : Exception(message, inner);
