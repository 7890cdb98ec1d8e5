namespace Vectron.PlacementDriver.StateMachine.Shards;

/// <summary>
/// The id of a replica in its shard's Raft group. A <em>plain</em> node id is the worker's id. A replica's <em>own</em>
/// node id also has a shard epoch in its upper half, so a later replica on the same worker has a higher id.
/// </summary>
internal static class NodeId
{
    /// <summary>The highest epoch, and the highest worker id, that fit into a node id.</summary>
    public const ulong MaxHalf = uint.MaxValue;

    private const int BitsPerHalf = 32;

    /// <summary>The id of a replica that a worker starts while the shard is at the given epoch.</summary>
    public static ulong Create(ulong epoch, ulong workerId) => (epoch << BitsPerHalf) | workerId;

    public static ulong GetWorkerId(ulong nodeId) => nodeId & MaxHalf;

    /// <summary>The epoch at which the replica was started; 0 for a plain id.</summary>
    public static ulong GetEpoch(ulong nodeId) => nodeId >> BitsPerHalf;

    public static bool IsPlain(ulong nodeId) => nodeId <= MaxHalf;
}
