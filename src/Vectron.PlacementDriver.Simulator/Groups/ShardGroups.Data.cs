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

    /// <inheritdoc cref="ShardGroup.ElectAnotherLeader"/>
    public void ElectAnotherLeader(ulong shardId, ulong workerId) =>
        WithGroup(shardId, (group, now) => group.ElectAnotherLeader(workerId, now));

    /// <summary>Records that an operator has changed a collection's replication factor.</summary>
    public void RecordFactorChange(string collection, int replicationFactor)
    {
        lock (gate)
        {
            foreach (var group in groups.Values.Where(group => group.Collection == collection))
            {
                group.RecordFactorChange(replicationFactor);
            }
        }
    }

    /// <summary>Writes a vector directly to the group's log.</summary>
    /// <returns>False if the entry could not be committed.</returns>
    public bool TryWrite(ulong shardId, ulong key = 0) =>
        WithGroup(shardId, (group, _) => group.TryWrite(new VectorWrite(key)));

    /// <summary>Writes a vector through one of the replicas.</summary>
    /// <returns>False if the write could not be committed, or if the replica did not apply it in time.</returns>
    public bool TryWrite(ulong shardId, ulong workerId, ulong key) =>
        WithGroup(shardId, (group, _) => group.TryWriteThrough(workerId, key, BatchSize));

    /// <summary>Reads a vector from one of the replicas.</summary>
    /// <returns>Whether the replica has the vector; null if it cannot answer.</returns>
    public bool? TryRead(ulong shardId, ulong workerId, ulong key) =>
        WithGroup(shardId, (group, _) => group.TryRead(workerId, key));

    /// <summary>Whether a shard's collection is deleted, or about to be.</summary>
    public bool IsDeleted(ulong shardId) => WithGroup(shardId, (_, _) => deletedShardIds.Contains(shardId));

    /// <summary>The number of vectors that a replica holds.</summary>
    public int CountVectors(ulong shardId, ulong workerId) =>
        WithGroup(shardId, (group, _) => group.CountVectors(workerId));

    /// <summary>Appends a write or a deletion to a group's log.</summary>
    /// <returns>False if the entry could not be committed.</returns>
    public bool TryAppend(ulong shardId, VectorWrite entry) => WithGroup(shardId, (group, _) => group.TryWrite(entry));

    /// <summary>The number of writes that a group has committed.</summary>
    public int GetEntryCount(ulong shardId) => WithGroup(shardId, (group, _) => group.EntryCount);

    /// <inheritdoc cref="ShardGroup.CanServe"/>
    public bool CanServe(ulong shardId, ulong workerId) => WithGroup(shardId, (group, _) => group.CanServe(workerId));

    /// <inheritdoc cref="ShardGroup.HasWorseCopy"/>
    public bool HasWorseCopy(ulong shardId, ulong workerId) =>
        WithGroup(shardId, (group, _) => group.HasWorseCopy(workerId));

    /// <inheritdoc cref="ShardGroup.IsLateInitialMember"/>
    public bool IsLateInitialMember(ulong shardId, ulong workerId) =>
        WithGroup(shardId, (group, _) => group.IsLateInitialMember(workerId));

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
