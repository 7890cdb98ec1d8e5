namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>Simulates a replica whose state machine hangs. It serves no calls, and its applied index stops.</summary>
internal sealed partial class ShardGroup
{
    /// <summary>Makes a replica's state machine hang if it is the leader. It stays leader but does no work.</summary>
    public void HangIfLeader(ulong nodeId)
    {
        if (replicas.TryGetValue(nodeId, out var replica) && nodeId == Leader)
        {
            replica.HungAtIndex = LastWriteIndex;
        }
    }

    /// <summary>Lets a replica's state machine work again.</summary>
    public void StopHanging(ulong nodeId)
    {
        if (replicas.TryGetValue(nodeId, out var replica))
        {
            replica.HungAtIndex = null;
        }
    }

    /// <summary>Whether a replica's state machine hangs.</summary>
    public bool IsHanging(ulong nodeId) => replicas.GetValueOrDefault(nodeId) is { HungAtIndex: not null };
}
