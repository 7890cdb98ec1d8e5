using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.StateMachine.Copies;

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
    public static bool StartsBeforeFirstWrites(in Replica beforeHeartbeat)
    {
        if (!IsFirstStart(beforeHeartbeat) || beforeHeartbeat.Worker is not { IsSuspect: false } worker)
        {
            return false;
        }

        var previousHeartbeatUnixMs = worker.LastHeartbeatUnixMs;
        if (!WereGatewaysWaiting(beforeHeartbeat, atUnixMs: previousHeartbeatUnixMs))
        {
            return false;
        }

        var ranWhileGatewaysWaited = !beforeHeartbeat.IsStopped;
        if (ranWhileGatewaysWaited)
        {
            return true;
        }

        // The previous heartbeat lacked the shard. That is normal only for the first such heartbeat, because its answer
        // tells the worker about the shard.
        var firstHeartbeatWithoutShardUnixMs = beforeHeartbeat.StoppedSinceUnixMs;
        var hasJustGotShard = firstHeartbeatWithoutShardUnixMs == previousHeartbeatUnixMs;
        var routesDueUnixMs = previousHeartbeatUnixMs + FirstRoutesDelayMs;
        return hasJustGotShard && !WereManyWritesReportedBefore(beforeHeartbeat, routesDueUnixMs);
    }

    private static bool IsFirstStart(in Replica replica)
    {
        var hasReportedNothing = replica is { AppliedIndex: 0, LeaderView: 0 };
        if (!hasReportedNothing || !replica.IsInitialMember)
        {
            return false;
        }

        // A replica also reports nothing after a restart, so the worker's process must be older than the shard.
        var isProcessOlderThanShard = replica.HasWorkerRunSinceCreation;
        return isProcessOlderThanShard;
    }

    private static bool WereGatewaysWaiting(in Replica replica, long atUnixMs)
    {
        var createdUnixMs = replica.State.FindCollection(replica.Shard.Collection)!.CreatedUnixMs;
        return atUnixMs - createdUnixMs <= MaxGatewayWaitMs;
    }

    // Such a report shows that gateways did not wait for this replica.
    private static bool WereManyWritesReportedBefore(in Replica starting, long routesDueUnixMs)
    {
        foreach (var replica in starting.State.GetReplicas(starting.Shard))
        {
            if (replica.AppliedIndex > CopyEvidence.MaxMissedEntries)
            {
                var reportedAtUnixMs = replica.Worker!.LastHeartbeatUnixMs;
                if (reportedAtUnixMs < routesDueUnixMs)
                {
                    return true;
                }
            }
        }

        return false;
    }
}
