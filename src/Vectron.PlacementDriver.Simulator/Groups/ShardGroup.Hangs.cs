namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>Simulates a replica whose state machine hangs. It serves no calls, and its applied index stops.</summary>
internal sealed partial class ShardGroup
{
    /// <summary>Makes a replica's state machine hang if it is the leader. It stays leader but does no work.</summary>
    public void HangIfLeader(ulong workerId)
    {
        if (replicas.TryGetValue(workerId, out var replica) && workerId == Leader)
        {
            replica.HungAtIndex = LastWriteIndex;
        }
    }

    /// <summary>Lets a replica's state machine work again.</summary>
    public void StopHanging(ulong workerId)
    {
        if (replicas.TryGetValue(workerId, out var replica))
        {
            replica.HungAtIndex = null;
        }
    }

    /// <summary>Whether a replica's state machine hangs.</summary>
    public bool IsHanging(ulong workerId) => replicas.GetValueOrDefault(workerId) is { HungAtIndex: not null };
}
