namespace Vectron.PlacementDriver.Simulator.Groups;

/// <content>Writes and reads the vectors that each shard's Raft group stores.</content>
/// <remarks>
/// <c>WithGroup</c> takes the lock, and passes the shard's group and the current time to its callback. If the shard has
/// no group, the result is false, 0 or null.
/// </remarks>
internal sealed partial class ShardGroups
{
    /// <summary>How many consecutive writes through a replica share one log entry, as in a batch load.</summary>
    public int BatchSize { get; set; } = 1;

    /// <summary>Commits a write or a deletion directly, without going through a replica.</summary>
    /// <returns>False if the write could not be committed.</returns>
    public bool TryWrite(ulong shardId, VectorWrite write) => WithGroup(shardId, (group, _) => group.TryWrite(write));

    /// <summary>Does the same for a write that has only a key.</summary>
    public bool TryWrite(ulong shardId, ulong key = 0) => TryWrite(shardId, new VectorWrite(key));

    /// <summary>Writes a vector through one of the replicas.</summary>
    /// <returns>False if the write could not be committed, or if the replica did not apply it in time.</returns>
    public bool TryWriteThrough(ulong shardId, ulong workerId, VectorWrite write) =>
        WithGroup(shardId, (group, _) => group.TryWriteThrough(workerId, write, BatchSize));

    /// <summary>Reads a vector from one of the replicas, as a linearizable read does.</summary>
    /// <returns>Whether the replica has the vector; null if it cannot serve the read.</returns>
    public bool? ReadVectorExists(ulong shardId, ulong workerId, ulong key) =>
        WithGroup<bool?>(shardId, (group, _) => group.CanServe(workerId) ? group.HasLatestWrite(workerId, key) : null);

    /// <summary>The number of vectors that a replica holds.</summary>
    public int CountVectors(ulong shardId, ulong workerId) =>
        WithGroup(shardId, (group, _) => group.CountVectors(workerId));

    /// <summary>The number of writes that a group has committed.</summary>
    public int GetWriteCount(ulong shardId) => WithGroup(shardId, (group, _) => group.WriteCount);

    /// <inheritdoc cref="ShardGroup.CanServe"/>
    public bool CanServe(ulong shardId, ulong workerId) => WithGroup(shardId, (group, _) => group.CanServe(workerId));

    /// <inheritdoc cref="ShardGroup.IsInstalling"/>
    public bool IsInstalling(ulong shardId, ulong workerId) =>
        WithGroup(shardId, (group, _) => group.IsInstalling(workerId));

    /// <inheritdoc cref="ShardGroup.HasWorseCopy"/>
    public bool HasWorseCopy(ulong shardId, ulong workerId) =>
        WithGroup(shardId, (group, _) => group.HasWorseCopy(workerId));

    /// <inheritdoc cref="ShardGroup.HasMissedWrites"/>
    public bool HasMissedWrites(ulong shardId, ulong workerId) =>
        WithGroup(shardId, (group, _) => group.HasMissedWrites(workerId));

    /// <inheritdoc cref="ShardGroup.HasInheritedLoss"/>
    public bool HasInheritedLoss(ulong shardId, ulong workerId, ulong key) =>
        WithGroup(shardId, (group, _) => group.HasInheritedLoss(workerId, key));

    /// <inheritdoc cref="ShardGroup.HasHadVectors"/>
    public bool HasHadVectors(ulong shardId) => WithGroup(shardId, (group, _) => group.HasHadVectors);

    /// <inheritdoc cref="ShardGroup.IsInitialMemberWithoutCopy"/>
    public bool IsInitialMemberWithoutCopy(ulong shardId, ulong workerId) =>
        WithGroup(shardId, (group, _) => group.IsInitialMemberWithoutCopy(workerId));

    /// <inheritdoc cref="ShardGroup.GetLatestValues"/>
    public Dictionary<ulong, int> GetLatestValues(ulong shardId) =>
        WithGroup(shardId, (group, _) => group.GetLatestValues()) ?? [];

    /// <inheritdoc cref="ShardGroup.GetValues"/>
    public Dictionary<ulong, int> GetValues(ulong shardId, ulong workerId) =>
        WithGroup(shardId, (group, _) => group.GetValues(workerId)) ?? [];

    /// <inheritdoc cref="ShardGroup.GetStoredVectors"/>
    public StoredVector[] GetStoredVectors(ulong shardId, ulong workerId) =>
        WithGroup(shardId, (group, _) => group.GetStoredVectors(workerId)) ?? [];

    /// <inheritdoc cref="ShardGroup.GetVectorsWrittenSince"/>
    public StoredVector[] GetVectorsWrittenSince(ulong shardId, int position) =>
        WithGroup(shardId, (group, _) => group.GetVectorsWrittenSince(position)) ?? [];

    /// <inheritdoc cref="ShardGroup.HasDeletion"/>
    public bool HasDeletion(ulong shardId) => WithGroup(shardId, (group, _) => group.HasDeletion);

    /// <inheritdoc cref="ShardGroup.FindVector"/>
    public StoredVector? FindVector(ulong shardId, ulong workerId, ulong key) =>
        WithGroup(shardId, (group, _) => group.FindVector(workerId, key));

    /// <inheritdoc cref="ShardGroup.CopyStoreFromDonor"/>
    public void CopyStoreFromDonor(ulong shardId, ulong workerId, ulong donorId) =>
        WithGroup(shardId, (group, _) => group.CopyStoreFromDonor(workerId, donorId));

    /// <inheritdoc cref="ShardGroup.LoseVector"/>
    public void LoseVector(ulong shardId, ulong workerId, ulong key) =>
        WithGroup(shardId, (group, _) => group.LoseVector(workerId, key));
}
