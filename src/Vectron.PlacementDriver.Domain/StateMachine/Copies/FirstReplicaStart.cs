using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>
/// Recognizes the normal start of a replica in a new collection. Such a replica takes no part in its group yet, but it
/// misses no writes, because gateways are still waiting for the collection's first routes.
/// </summary>
internal static class FirstReplicaStart
{
    // Gateways get the first routes once each member has had its assignment list for this long.
    private const long ElectionMs = 1_000;

    // The longest time that gateways wait for the first routes.
    private const long FirstRoutesWaitMs = 7_000;

    /// <summary>Whether an initial member is starting for the first time, before gateways begin to write.</summary>
    /// <param name="earlier">The replica before the heartbeat that is being applied.</param>
    public static bool IsInTime(in Replica earlier)
    {
        var isFirstStart =
            earlier is { AppliedIndex: 0, LeaderView: 0, IsInitialMember: true, HasRunSinceCreation: true };
        if (!isFirstStart || earlier.Worker is not { IsSuspect: false })
        {
            return false;
        }

        var previousHeartbeatUnixMs = earlier.Worker.LastHeartbeatUnixMs;
        var createdUnixMs = earlier.State.FindCollection(earlier.Shard.Collection)!.CreatedUnixMs;
        var hadGatewaysStoppedWaiting = previousHeartbeatUnixMs - createdUnixMs > FirstRoutesWaitMs;
        if (hadGatewaysStoppedWaiting)
        {
            return false;
        }

        if (!earlier.IsStopped)
        {
            return true;
        }

        // The previous heartbeat lacked the shard. That is normal only once: for the heartbeat whose answer tells the
        // worker about the shard.
        var hasJustGotShard = earlier.StoppedSinceUnixMs == previousHeartbeatUnixMs;
        if (!hasJustGotShard)
        {
            return false;
        }

        // Gateways should begin to write only ElectionMs after that answer. If a replica was far ahead before then, the
        // writes began early, and this replica has missed them.
        var firstWriteDueUnixMs = previousHeartbeatUnixMs + ElectionMs;
        return !WasAnyReplicaFarAhead(earlier.State, earlier.Shard, beforeUnixMs: firstWriteDueUnixMs);
    }

    private static bool WasAnyReplicaFarAhead(IPlacementState state, Shard shard, long beforeUnixMs)
    {
        foreach (var replica in state.GetReplicas(shard))
        {
            var isFarAhead = replica.AppliedIndex > CopyEvidence.MaxMissedEntries;
            if (isFarAhead && replica.Worker!.LastHeartbeatUnixMs < beforeUnixMs)
            {
                return true;
            }
        }

        return false;
    }
}
