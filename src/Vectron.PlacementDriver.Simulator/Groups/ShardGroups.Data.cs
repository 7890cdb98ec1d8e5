namespace Vectron.PlacementDriver.Simulator.Groups;

/// <content>Writes and reads the vectors of the groups.</content>
internal sealed partial class ShardGroups
{
    /// <summary>Writes a vector.</summary>
    /// <returns>False if it could not be committed.</returns>
    public bool TryWrite(ulong shardId, ulong key = 0) => With(shardId, (group, _) => group.TryWrite(new VectorWrite(key)));

    /// <summary>Writes a vector through one of the replicas.</summary>
    /// <returns>False if it could not be committed, or if that replica did not learn of it in time.</returns>
    public bool TryWrite(ulong shardId, ulong id, ulong key) => With(shardId, (group, _) => group.TryWrite(id, key));

    /// <summary>Reads a vector from one of the replicas.</summary>
    /// <returns>Whether the replica has the vector; null if it cannot answer.</returns>
    public bool? TryRead(ulong shardId, ulong id, ulong key) => With(shardId, (group, _) => group.TryRead(id, key));

    /// <summary>The number of vectors that a replica holds.</summary>
    public int VectorsOf(ulong shardId, ulong id) => With(shardId, (group, _) => group.VectorsOf(id));

    /// <summary>Appends a write or a deletion to a group's log.</summary>
    /// <returns>False if it could not be committed.</returns>
    public bool TryAppend(ulong shardId, VectorWrite entry) => With(shardId, (group, _) => group.TryWrite(entry));

    /// <summary>The number of entries in a group's log.</summary>
    public int Entries(ulong shardId) => With(shardId, (group, _) => group.Entries);

    /// <inheritdoc cref="ShardGroup.CanServe"/>
    public bool CanServe(ulong shardId, ulong id) => With(shardId, (group, _) => group.CanServe(id));

    /// <inheritdoc cref="ShardGroup.HasWorseCopy"/>
    public bool HasWorseCopy(ulong shardId, ulong id) => With(shardId, (group, _) => group.HasWorseCopy(id));

    /// <inheritdoc cref="ShardGroup.IsLateInitialMember"/>
    public bool IsLateInitialMember(ulong shardId, ulong id) => With(shardId, (group, _) => group.IsLateInitialMember(id));

    /// <inheritdoc cref="ShardGroup.StoreOf"/>
    public StoredVector[] StoreOf(ulong shardId, ulong id) => With(shardId, (group, _) => group.StoreOf(id)) ?? [];

    /// <inheritdoc cref="ShardGroup.StoreFrom"/>
    public StoredVector[] StoreFrom(ulong shardId, int position) => With(shardId, (group, _) => group.StoreFrom(position)) ?? [];

    /// <inheritdoc cref="ShardGroup.Find"/>
    public StoredVector? Find(ulong shardId, ulong id, ulong key) => With(shardId, (group, _) => group.Find(id, key));

    /// <inheritdoc cref="ShardGroup.Refill"/>
    public void Refill(ulong shardId, ulong id, ulong donorId) => With(shardId, (group, _) => group.Refill(id, donorId));

    /// <inheritdoc cref="ShardGroup.LoseVector"/>
    public void LoseVector(ulong shardId, ulong id, ulong key) => With(shardId, (group, _) => group.LoseVector(id, key));
}
