namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>Records that a shard's collection is known to be deleted.</summary>
/// <param name="EpochBeforeDeletion">
/// An epoch that the shard had before the deletion. After the deletion, the shard must be listed with a higher epoch.
/// </param>
/// <param name="SequenceNumber">
/// The 1-based sequence number of this deletion, in the order in which the run observed deletions. See
/// <see cref="Exchange.DeletionCountAtSend"/>.
/// </param>
internal readonly record struct ShardDeletion(ulong EpochBeforeDeletion, int SequenceNumber);
