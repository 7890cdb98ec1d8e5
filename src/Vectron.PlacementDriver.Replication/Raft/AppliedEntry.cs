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
/// The object that a local proposer attached, or null. After a leader change, the object and the payload may belong to
/// different proposals, so complete a proposal only if its id and term match the entry.
/// </param>
internal readonly record struct AppliedEntry(long Index, long Term, ReadOnlySequence<byte> Payload, object? Context);
