namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>A change of a group's members or leadership that a worker is waiting for.</summary>
/// <param name="Kind">The kind of change.</param>
/// <param name="TargetId">The node id of the member to add or remove, or of the new leader.</param>
/// <param name="RaftAddress">The Raft address of a member to add.</param>
/// <param name="Deadline">When the worker aborts the change.</param>
internal sealed record PendingChange(PendingChangeKind Kind, ulong TargetId, string RaftAddress, DateTimeOffset Deadline);
