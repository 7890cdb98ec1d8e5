using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Diagnosis;

/// <summary>Concludes from other workers' reports that silent workers still run.</summary>
/// <remarks>
/// A replica stops naming a leader about a second after its group has lost that leader or its majority. Findings state
/// these conclusions as facts, so they need better evidence than
/// <see cref="StateMachine.Moves.MoveObstacle.FindWorkerStillFollowing"/>, which only holds back a removal.
/// </remarks>
internal static class SignsOfLife
{
    /// <summary>Finds a worker that still names a silent worker as a shard's leader; 0 for none.</summary>
    public static ulong FindFollower(PlacementSnapshot snapshot, Worker worker)
    {
        if (!IsSilent(worker))
        {
            return 0;
        }

        foreach (var shardId in worker.ShardIds)
        {
            foreach (var replica in snapshot.GetReplicas(snapshot.Shards[shardId]))
            {
                if (replica.LeaderView == worker.Id && HasReportedWellAfter(replica, worker.LastHeartbeatUnixMs))
                {
                    return replica.WorkerId;
                }
            }
        }

        return 0;
    }

    /// <summary>Whether a shard has silent members, and most of its live ones still name one leader.</summary>
    public static bool IsStillLed(PlacementSnapshot snapshot, Shard shard)
    {
        Replica[] replicas = [.. snapshot.GetReplicas(shard)];
        var silent = Array.FindAll(replicas, replica => IsSilent(replica.Worker));
        var live = Array.FindAll(replicas, replica => replica.IsLive);
        if (silent.Length == 0 || silent.Length + live.Length <= replicas.Length / 2)
        {
            return false;
        }

        var silentSinceUnixMs = silent.Max(replica => replica.Worker!.LastHeartbeatUnixMs);
        var witnesses = Array.FindAll(live, replica => HasReportedWellAfter(replica, silentSinceUnixMs));
        return silent.Concat(live).Any(
            leader => witnesses.Count(witness => witness.LeaderView == leader.WorkerId) > live.Length / 2);
    }

    /// <summary>Counts the shards that are not <see cref="IsStillLed"/>.</summary>
    public static int CountUnled(PlacementSnapshot snapshot, IEnumerable<ulong> shardIds) =>
        shardIds.Count(id => !IsStillLed(snapshot, snapshot.Shards[id]));

    private static bool IsSilent(Worker? worker) => worker is { Healthy: false, IsRetired: false };

    // A worker may die just before its next heartbeat is due, so a report soon after its last one proves nothing. A
    // replica that hangs may name its old leader for good.
    private static bool HasReportedWellAfter(in Replica replica, long unixMs) =>
        replica is { TakesPart: true, IsHung: false }
        && replica.Worker!.LastHeartbeatUnixMs - unixMs >= replica.State.Settings.UnhealthyAfterMs / 2;
}
