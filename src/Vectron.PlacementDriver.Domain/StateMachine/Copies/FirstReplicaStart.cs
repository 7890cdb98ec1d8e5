using Vectron.PlacementDriver.Domain.Health;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>
/// Recognizes the normal start of a replica in a new collection. Such a replica takes no part in its group yet, but it
/// misses no writes, because gateways are still waiting for the collection's first routes.
/// </summary>
internal static class FirstReplicaStart
{
    // Gateways get the first routes once each member has had its assignment list for this long.
    private const long FirstRoutesDelayMs = 1_000;

    // The longest time that gateways wait for the first routes.
    private const long MaxGatewayWaitMs = 7_000;

    /// <summary>Whether an initial member is starting for the first time, before gateways begin to write.</summary>
    /// <param name="replica">The replica as it was before the heartbeat that is being applied.</param>
    public static bool IsInTime(in Replica replica)
    {
        if (!IsFirstStart(replica) || replica.Worker is not { IsSuspect: false })
        {
            return false;
        }

        var previousHeartbeatUnixMs = replica.Worker.LastHeartbeatUnixMs;
        if (!WereGatewaysWaiting(replica, atUnixMs: previousHeartbeatUnixMs))
        {
            return false;
        }

        if (!replica.IsStopped)
        {
            return true;
        }

        // The previous heartbeat lacked the shard. That is normal only once: for the heartbeat whose answer tells the
        // worker about the shard.
        var hasJustGotShard = replica.StoppedSinceUnixMs == previousHeartbeatUnixMs;
        return hasJustGotShard && !DidWritesBeginEarly(replica, gotShardUnixMs: previousHeartbeatUnixMs);
    }

    private static bool IsFirstStart(in Replica replica)
    {
        var hasReportedNothing = replica is { AppliedIndex: 0, LeaderView: 0 };
        if (!hasReportedNothing || !replica.IsInitialMember)
        {
            return false;
        }

        // A replica also reports nothing after a restart, so the worker's process must be older than the shard.
        var isProcessOlderThanShard = replica.WasCreatedAfterWorkerStart;
        return isProcessOlderThanShard;
    }

    private static bool WereGatewaysWaiting(in Replica replica, long atUnixMs)
    {
        var createdUnixMs = replica.State.FindCollection(replica.Shard.Collection)!.CreatedUnixMs;
        return atUnixMs - createdUnixMs <= MaxGatewayWaitMs;
    }

    // Writes began early if a replica reported many of them before gateways were due to get their routes.
    private static bool DidWritesBeginEarly(in Replica starting, long gotShardUnixMs)
    {
        var routesDueUnixMs = gotShardUnixMs + FirstRoutesDelayMs;
        foreach (var replica in starting.State.GetReplicas(starting.Shard))
        {
            var hasReportedManyWrites = replica.AppliedIndex > CopyEvidence.MaxMissedEntries;
            if (hasReportedManyWrites && replica.Worker!.LastHeartbeatUnixMs < routesDueUnixMs)
            {
                return true;
            }
        }

        return false;
    }
}
