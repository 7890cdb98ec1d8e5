using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>Describes one host of a shard, for <see cref="ShardExplainer"/>.</summary>
internal static class ShardHostDescriber
{
    /// <summary>Describes the role, health and copy of the host with the given id.</summary>
    public static string Describe(PlacementSnapshot snapshot, Shard shard, ulong id)
    {
        var worker = snapshot.Workers[id];
        var role = DescribeRole(snapshot, shard, id);
        var zone = worker.Location.Zone.Length == 0 ? "" : $", zone {worker.Location.Zone}";
        var status = worker switch
        {
            { IsDraining: true } => ", draining",
            { IsInMaintenance: true } => ", in maintenance",
            _ => "",
        };
        var hasCopyOnDisk = shard.Bootstrapped && shard.Replicas.Contains(id) && !worker.IsRetired;
        var copyNote = hasCopyOnDisk ? DescribeCopyOnDisk(snapshot.GetReplica(shard, worker)) : "";
        var health = DescribeReplicaHealth(snapshot, shard, worker);
        var lagNote = DescribeLag(snapshot.GetReplica(shard, worker));
        var reasonForNoList = FindReasonForNoAssignments(snapshot, worker);
        var listNote = reasonForNoList is null ? "" : $" It gets no assignment list, {reasonForNoList}.";
        return InvariantText.Of($"Worker {id} ({role}{zone}{status}) {health}.{lagNote}{copyNote}{listNote}");
    }

    /// <summary>Says whether a host is told to run the shard. The text follows "Worker 7".</summary>
    public static string DescribeAssignment(PlacementSnapshot snapshot, Worker host)
    {
        if (snapshot.Freeze is not null)
        {
            return "should hold the shard, but gets empty assignment lists while the cluster is frozen";
        }

        return FindReasonForNoAssignments(snapshot, host) is { } reason
            ? $"should hold the shard, but gets no assignment list, {reason}"
            : "has the shard in its assignment list";
    }

    private static string DescribeRole(PlacementSnapshot snapshot, Shard shard, ulong id)
    {
        if (id == shard.LearnerId)
        {
            return "learner";
        }

        if (id == shard.JoiningWorkerId)
        {
            return "joining";
        }

        if (id == shard.LeavingWorkerId)
        {
            return "leaving";
        }

        if (id != shard.LeaderId)
        {
            return "follower";
        }

        return snapshot.HasLeader(shard) ? "leader" : "former leader";
    }

    private static string DescribeLag(in Replica replica)
    {
        if (LagAdvice.FindLagToReport(replica) is not { } lag)
        {
            return "";
        }

        var advice = Wording.ToSentence(LagAdvice.Advise(replica.State, [lag]));
        return InvariantText.Of($" It is {lag.EntryCount} log entries behind, so routes avoid it. {advice}");
    }

    private static string DescribeCopyOnDisk(in Replica replica)
    {
        if (replica.Reason == CopyReason.Lacking)
        {
            return " Its copy is incomplete: a scrub found missing vectors.";
        }

        if (replica.Reason == CopyReason.Stale)
        {
            return " Its copy is incomplete: a scrub found old values or deleted vectors.";
        }

        // The copy has its disk and is not marked, so any evidence means that it is late or has a gap.
        if (replica.HasEvidence)
        {
            var cause = replica.Reason == CopyReason.Late ? "it joined the shard later" : "it may have missed writes";
            return $" Its copy is unverified and might lack vectors: {cause}.";
        }

        return replica.IsProven
            ? ""
            : " Its copy is unverified until the next clean scrub: it once seemed far behind.";
    }

    private static string DescribeReplicaHealth(PlacementSnapshot snapshot, Shard shard, Worker worker)
    {
        var workerHealth = HealthOf.Worker(worker);
        if (workerHealth == WorkerHealth.Retired)
        {
            return "is retired: its disk is lost";
        }

        if (workerHealth is WorkerHealth.Silent or WorkerHealth.Down)
        {
            var silence = Wording.FormatDuration(snapshot.ClockUnixMs - worker.LastHeartbeatUnixMs);
            return $"is {HealthNames.Of(workerHealth)}: its last heartbeat came {silence} ago";
        }

        if (workerHealth == WorkerHealth.Joining)
        {
            return "has restarted and has sent no heartbeat yet";
        }

        var replica = snapshot.GetReplica(shard, worker);
        var isNewReplica = !shard.Bootstrapped || worker.Id == shard.JoiningWorkerId;
        var timeSinceStop = Wording.FormatDuration(snapshot.ClockUnixMs - replica.StoppedSinceUnixMs);
        return replica.Health switch
        {
            ReplicaHealth.Stopped when isNewReplica => "has not started it yet",
            ReplicaHealth.Stopped => $"stopped running it {timeSinceStop} ago",
            ReplicaHealth.Dead => $"stopped running it {timeSinceStop} ago, so the replica is dead",
            ReplicaHealth.Hung => "sends heartbeats, but the replica is hung",
            _ => "is " + HealthNames.Of(replica.Health),
        };
    }

    // A worker that gets no assignment list keeps its current shards, and does not learn of any changes.
    // A freeze withholds the lists of all workers, so ShardOutlook reports it once for the whole shard.
    private static string? FindReasonForNoAssignments(PlacementSnapshot snapshot, Worker worker) =>
        ListDelivery.Decide(snapshot, worker) switch
        {
            { Obstacle: ListObstacle.LaterState } => "because it reports a state newer than the driver's",
            { Obstacle: ListObstacle.StrangeShard, ShardId: var id } =>
                InvariantText.Of($"because it runs shard {id}, which was never assigned to it"),
            { GetsList: true } when AssignmentListSize.IsUndeliverable(snapshot, worker) =>
                "because its list is longer than the 4 MiB that its client accepts",
            _ => null,
        };
}
