using System.Buffers;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>A committed entry to be applied to the state.</summary>
/// <param name="Index">
/// The entry's log index. There are gaps, because Raft's own entries are not applied to the state.
/// </param>
/// <param name="Term">The term it was written in.</param>
/// <param name="Payload">
/// The entry's bytes. They are valid only until <see cref="IReplicatedState.Apply"/> returns.
/// </param>
/// <param name="Context">
/// The object that this node attached when it proposed an entry at this index, or null. A new leader may have replaced
/// that entry with a different one. So before completing a proposal, check that its id and term match this entry.
/// </param>
internal readonly record struct AppliedEntry(long Index, long Term, ReadOnlySequence<byte> Payload, object? Context);
