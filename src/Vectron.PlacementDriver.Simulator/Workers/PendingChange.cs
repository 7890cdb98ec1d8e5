namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>A change of a group's members or leadership that a worker is waiting for.</summary>
/// <param name="Kind">The kind of change.</param>
/// <param name="Target">The member to add or remove, or the new leader in a transfer.</param>
/// <param name="Address">The Raft address of a member to add.</param>
/// <param name="Deadline">When the worker aborts the change.</param>
internal sealed record PendingChange(PendingChangeKind Kind, ulong Target, string Address, DateTimeOffset Deadline);
