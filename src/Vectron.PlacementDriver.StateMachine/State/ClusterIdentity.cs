namespace Vectron.PlacementDriver.StateMachine.State;

/// <summary>Distinguishes this cluster from all others.</summary>
/// <param name="Number">The number that the operator sets with <c>-cluster-id</c>; at least 1.</param>
/// <param name="Uid">A random id of 32 lower-case hex digits, set by the cluster's first command.</param>
public sealed record ClusterIdentity(ulong Number, string Uid);
