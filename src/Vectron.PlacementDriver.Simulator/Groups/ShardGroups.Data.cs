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
        WithReplica(shardId, workerId, (group, nodeId, _) => group.TryWriteThrough(nodeId, write, BatchSize));

    /// <summary>Reads a vector from one of the replicas, as a linearizable read does.</summary>
    /// <returns>Whether the replica has the vector; null if it cannot serve the read.</returns>
    public bool? ReadVectorExists(ulong shardId, ulong workerId, ulong key) =>
        WithReplica<bool?>(
            shardId, workerId, (group, nodeId, _) => group.CanServe(nodeId) ? group.HasLatestWrite(nodeId, key) : null);

    /// <summary>The number of vectors that a replica holds.</summary>
    public int CountVectors(ulong shardId, ulong workerId) =>
        WithReplica(shardId, workerId, (group, nodeId, _) => group.CountVectors(nodeId));

    /// <summary>The number of writes that a group has committed.</summary>
    public int GetWriteCount(ulong shardId) => WithGroup(shardId, (group, _) => group.WriteCount);

    /// <inheritdoc cref="ShardGroup.CanServe"/>
    public bool CanServe(ulong shardId, ulong workerId) =>
        WithReplica(shardId, workerId, (group, nodeId, _) => group.CanServe(nodeId));

    /// <inheritdoc cref="ShardGroup.CanCommit"/>
    public bool CanCommit(ulong shardId) => WithGroup(shardId, (group, _) => group.CanCommit);

    /// <inheritdoc cref="ShardGroup.GetCopy"/>
    public CopyState GetCopy(ulong shardId, ulong workerId) =>
        WithReplica(shardId, workerId, (group, nodeId, _) => group.GetCopy(nodeId));

    /// <inheritdoc cref="ShardGroup.DirectWriteCount"/>
    public int GetDirectWriteCount(ulong shardId) => WithGroup(shardId, (group, _) => group.DirectWriteCount);

    /// <inheritdoc cref="ShardGroup.WereCopiesSkipped"/>
    public bool WereCopiesSkipped(ulong shardId) => WithGroup(shardId, (group, _) => group.WereCopiesSkipped);

    /// <inheritdoc cref="ShardGroup.SetApplyRate"/>
    public void SetApplyRate(ulong shardId, ulong workerId, int writesPerSecond) =>
        WithReplica(shardId, workerId, (group, nodeId, _) => group.SetApplyRate(nodeId, writesPerSecond));

    /// <inheritdoc cref="ShardGroup.SetSkipsCopies"/>
    public void SetSkipsCopies(ulong shardId, ulong workerId, bool skipsCopies) =>
        WithReplica(shardId, workerId, (group, nodeId, _) => group.SetSkipsCopies(nodeId, skipsCopies));

    /// <inheritdoc cref="ShardGroup.RecordFailedTransfer"/>
    public void RecordFailedTransfer(ulong shardId) => WithGroup(shardId, (group, _) => group.RecordFailedTransfer());

    /// <inheritdoc cref="ShardGroup.IsInstalling"/>
    public bool IsInstalling(ulong shardId, ulong workerId) =>
        WithReplica(shardId, workerId, (group, nodeId, _) => group.IsInstalling(nodeId));

    /// <inheritdoc cref="ShardGroup.HasWorseCopy"/>
    public bool HasWorseCopy(ulong shardId, ulong workerId) =>
        WithReplica(shardId, workerId, (group, nodeId, _) => group.HasWorseCopy(nodeId));

    /// <inheritdoc cref="ShardGroup.HasMissedWrites"/>
    public bool HasMissedWrites(ulong shardId, ulong workerId) =>
        WithReplica(shardId, workerId, (group, nodeId, _) => group.HasMissedWrites(nodeId));

    /// <inheritdoc cref="ShardGroup.HasInheritedLoss"/>
    public bool HasInheritedLoss(ulong shardId, ulong workerId, ulong key) =>
        WithReplica(shardId, workerId, (group, nodeId, _) => group.HasInheritedLoss(nodeId, key));

    /// <inheritdoc cref="ShardGroup.HasHadVectors"/>
    public bool HasHadVectors(ulong shardId) => WithGroup(shardId, (group, _) => group.HasHadVectors);

    /// <inheritdoc cref="ShardGroup.IsInitialMemberWithoutCopy"/>
    public bool IsInitialMemberWithoutCopy(ulong shardId, ulong workerId) =>
        WithReplica(shardId, workerId, (group, nodeId, _) => group.IsInitialMemberWithoutCopy(nodeId));

    /// <inheritdoc cref="ShardGroup.GetLatestValues"/>
    public Dictionary<ulong, int> GetLatestValues(ulong shardId) =>
        WithGroup(shardId, (group, _) => group.GetLatestValues()) ?? [];

    /// <inheritdoc cref="ShardGroup.GetValues"/>
    public Dictionary<ulong, int> GetValues(ulong shardId, ulong workerId) =>
        WithReplica(shardId, workerId, (group, nodeId, _) => group.GetValues(nodeId)) ?? [];

    /// <inheritdoc cref="ShardGroup.GetValuesSince"/>
    public Dictionary<ulong, int> GetValuesSince(ulong shardId, int position) =>
        WithGroup(shardId, (group, _) => group.GetValuesSince(position)) ?? [];

    /// <inheritdoc cref="ShardGroup.GetStoredVectors"/>
    public StoredVector[] GetStoredVectors(ulong shardId, ulong workerId) =>
        WithReplica(shardId, workerId, (group, nodeId, _) => group.GetStoredVectors(nodeId)) ?? [];

    /// <inheritdoc cref="ShardGroup.GetVectorsWrittenSince"/>
    public StoredVector[] GetVectorsWrittenSince(ulong shardId, int position) =>
        WithGroup(shardId, (group, _) => group.GetVectorsWrittenSince(position)) ?? [];

    /// <inheritdoc cref="ShardGroup.HasDeletion"/>
    public bool HasDeletion(ulong shardId) => WithGroup(shardId, (group, _) => group.HasDeletion);

    /// <inheritdoc cref="ShardGroup.FindVector"/>
    public StoredVector? FindVector(ulong shardId, ulong workerId, ulong key) =>
        WithReplica(shardId, workerId, (group, nodeId, _) => group.FindVector(nodeId, key));

    /// <inheritdoc cref="ShardGroup.WasDamaged"/>
    public bool WasDamaged(ulong shardId) => WithGroup(shardId, (group, _) => group.WasDamaged);

    /// <inheritdoc cref="ShardGroup.LoseWrites"/>
    public void LoseWrites(ulong shardId, ulong workerId, int count) =>
        WithReplica(shardId, workerId, (group, nodeId, _) => group.LoseWrites(nodeId, count));

    /// <inheritdoc cref="ShardGroup.LoseVector"/>
    public void LoseVector(ulong shardId, ulong workerId, ulong key) =>
        WithReplica(shardId, workerId, (group, nodeId, _) => group.LoseVector(nodeId, key));
}
