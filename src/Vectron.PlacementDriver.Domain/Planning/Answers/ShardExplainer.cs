using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Assignments;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>
/// Explains why a shard is on its current workers, why it is not on another worker, and what it is waiting for. All
/// methods are pure functions of a snapshot.
/// </summary>
public static class ShardExplainer
{
    /// <summary>Explains a shard.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="shard">A shard of that state.</param>
    /// <param name="candidate">
    /// An optional worker of that state. If given, the result also explains why the shard is or is not on that worker.
    /// </param>
    /// <param name="cancellationToken">Stops the planning that finds the shard's next move.</param>
    public static ShardExplanation Explain(
        PlacementSnapshot snapshot,
        Shard shard,
        Worker? candidate = null,
        CancellationToken cancellationToken = default)
    {
        var sentences = ImmutableArray.CreateBuilder<string>();
        sentences.Add(DescribeShard(snapshot, shard));
        if (!shard.PlacementReason.IsEmpty)
        {
            sentences.Add($"Initial placement: {shard.PlacementReason}.");
        }

        sentences.AddRange(shard.Hosts.Select(id => DescribeHost(snapshot, shard, id)));
        ulong[] formerMembers = [.. shard.FormerHosts.Where(host => host.WasMember).Select(host => host.WorkerId)];
        if (formerMembers.Length > 0)
        {
            sentences.Add($"It used to be on {Wording.FormatWorkers(formerMembers)}. Former members cannot rejoin it.");
        }

        var everPlacedByHand = shard.PlacedByHand ?? [];
        var placedByHand = everPlacedByHand.Where(shard.Replicas.Contains).ToArray();
        if (placedByHand.Length > 0)
        {
            var workers = Wording.FormatWorkers(placedByHand);
            sentences.Add($"An operator placed it on {workers}, so balancing leaves it there.");
        }

        sentences.AddRange(ShardLoadDescriber.Describe(snapshot, shard));
        sentences.AddRange(ShardOutlook.Describe(snapshot, shard, cancellationToken));
        ImmutableArray<Decision> decisions = [];
        if (candidate is not null)
        {
            var explanation = ExplainCandidate(snapshot, shard, candidate);
            sentences.Add(explanation.Summary);
            decisions = explanation.Decisions;
        }

        return new ShardExplanation(shard.Id, snapshot.Revision, sentences.ToImmutable(), decisions);
    }

    private static string DescribeShard(PlacementSnapshot snapshot, Shard shard)
    {
        var name = InvariantText.Of($"Shard {shard.Id} of collection {QuotedText.Of(shard.Collection)}");
        var workers = Wording.FormatWorkers(shard.Replicas);
        var redundancy = ShardTally.Of(snapshot, shard).Describe();
        var hasLeader = shard.LeaderId != 0;
        var leader = hasLeader ? InvariantText.Of($"worker {shard.LeaderId} leads it") : "no leader was reported yet";
        return InvariantText.Of($"{name} is at epoch {shard.Epoch} on {workers}, {redundancy}; {leader}.");
    }

    private static string DescribeHost(PlacementSnapshot snapshot, Shard shard, ulong id)
    {
        var worker = snapshot.Workers[id];
        var role = DescribeRole(shard, id);
        var zone = worker.Location.Zone.Length == 0 ? "" : $", zone {worker.Location.Zone}";
        var status = worker switch
        {
            { IsDraining: true } => ", draining",
            { IsInMaintenance: true } => ", in maintenance",
            _ => "",
        };
        var hasCopy = shard.Bootstrapped && shard.Replicas.Contains(id) && !worker.IsRetired;
        var copyNote = hasCopy ? DescribeCopy(snapshot.GetReplica(shard, worker)) : "";
        var health = DescribeReplicaHealth(snapshot, shard, worker);
        var reasonForNoList = FindReasonForNoAssignments(snapshot, worker);
        var listNote = reasonForNoList is null ? "" : $" It gets no assignment list, {reasonForNoList}.";
        return InvariantText.Of($"Worker {id} ({role}{zone}{status}) {health}.{copyNote}{listNote}");
    }

    private static string DescribeRole(Shard shard, ulong id)
    {
        if (id == shard.JoiningWorkerId)
        {
            return "joining";
        }

        if (id == shard.LeavingWorkerId)
        {
            return "leaving";
        }

        return id == shard.LeaderId ? "leader" : "follower";
    }

    private static string DescribeCopy(in Replica replica)
    {
        if (replica.Reason == CopyReason.Lacking)
        {
            return " Its copy is incomplete: a scrub found missing vectors.";
        }

        if (replica.Reason == CopyReason.Stale)
        {
            return " Its copy is stale: a scrub found old values or deleted vectors.";
        }

        var isUnverified = replica.HasEvidence;

        // Earlier feature levels do not record why a copy is unverified.
        if (replica.State.FeatureLevel < FeatureLevels.CopyReasons)
        {
            return isUnverified ? " Its copy is unverified and might lack vectors." : "";
        }

        if (isUnverified)
        {
            var cause = replica.Reason == CopyReason.Late ? "it started late" : "it has a gap";
            return $" Its copy is unverified and might lack vectors: {cause}.";
        }

        return replica.IsProven ? "" : " Its copy is in doubt until the next clean scrub.";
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
    private static string? FindReasonForNoAssignments(PlacementSnapshot snapshot, Worker worker)
    {
        if (snapshot.Freeze is not null)
        {
            // A freeze affects all workers, so ShardOutlook reports it once for the whole shard.
            return null;
        }

        if (worker.ShowsLaterState == true)
        {
            return "because it reports a state newer than the driver's";
        }

        if (worker.StrangeShardId != 0)
        {
            return InvariantText.Of($"because it runs shard {worker.StrangeShardId}, which was never assigned to it");
        }

        return AssignmentListSize.IsUndeliverable(snapshot, worker)
            ? "because its list is longer than the 4 MiB that its client accepts"
            : null;
    }

    private static (string Summary, ImmutableArray<Decision> Decisions) ExplainCandidate(
        PlacementSnapshot snapshot, Shard shard, Worker candidate)
    {
        if (shard.IsHost(candidate.Id))
        {
            return (InvariantText.Of($"Worker {candidate.Id} {DescribeAssignment(snapshot, candidate)}."), []);
        }

        // The deciders judge moves, so they are asked about an imagined move of the shard to the candidate.
        var context = new PlacementContext(snapshot);
        var (kind, sourceId) = ChooseMoveToJudge(snapshot, context, shard);
        var request = new PlacementRequest(context, candidate, shard, kind, sourceId);
        var decisions = DeciderChain.Explain(request)
            .Select(decision => HideDiskPlaceholder(decision, candidate.Load))
            .ToImmutableArray();
        if (decisions.FirstOrDefault(decision => decision.Verdict != Verdict.Yes) is { } refusal)
        {
            var time = refusal.Verdict == Verdict.Throttle ? " now" : "";
            return (InvariantText.Of($"Not on worker {candidate.Id}{time}: {refusal.Reason}."), decisions);
        }

        var count = context.InFlight.GetProjectedReplicaCount(candidate);
        var summary =
            InvariantText.Of($"Worker {candidate.Id} is eligible for this shard (its replica count is {count}). ")
            + "When a replica has to move, it goes to the eligible worker with the least load for its capacity.";
        if (FailedStartDecider.ShouldAvoid(snapshot, candidate))
        {
            summary += " But " + MessageCode.DeciderAvoidedAfterFailedStart.With(candidate.Id) + ".";
        }

        return (summary, decisions);
    }

    private static string DescribeAssignment(PlacementSnapshot snapshot, Worker host)
    {
        if (snapshot.Freeze is not null)
        {
            return "should hold the shard, but gets empty assignment lists while the cluster is frozen";
        }

        return FindReasonForNoAssignments(snapshot, host) is { } reason
            ? $"should hold the shard, but gets no assignment list, {reason}"
            : "has the shard in its assignment list";
    }

    // Chooses the most urgent move that the shard needs, or a balancing move if it needs none.
    private static (MoveKind Kind, ulong SourceId) ChooseMoveToJudge(
        PlacementSnapshot snapshot, PlacementContext context, Shard shard)
    {
        // The id 0 stands for no worker.
        var deadId = shard.Replicas.FirstOrDefault(id => snapshot.IsDead(shard, id));
        if (deadId != 0)
        {
            return (MoveKind.Repair, deadId);
        }

        if (shard.Replicas.Length < shard.ReplicationFactor)
        {
            return (MoveKind.FillUp, SourceId: 0);
        }

        var drainingId = shard.Replicas.FirstOrDefault(id => snapshot.Workers[id].IsDraining);
        if (drainingId != 0)
        {
            return (MoveKind.Drain, drainingId);
        }

        var mostLoadedId = shard.Replicas
            .OrderByDescending(id => GetProjectedReplicaCount(context, id))
            .ThenBy(id => id)
            .FirstOrDefault();
        return (MoveKind.Rebalance, mostLoadedId);
    }

    private static int GetProjectedReplicaCount(PlacementContext context, ulong workerId) =>
        context.State.FindWorker(workerId) is { } worker ? context.InFlight.GetProjectedReplicaCount(worker) : 0;

    // Some workers report a fixed placeholder as their disk usage. An explanation must not quote it as a measurement.
    private static Decision HideDiskPlaceholder(Decision decision, WorkerLoad load)
    {
        var approvesDisk = decision is { Decider: "disk" or "disk-space", Verdict: Verdict.Yes };
        if (approvesDisk && !MeasuredLoad.HasDisk(load.CpuMilliPercent, load.DiskMilliPercent))
        {
            return decision with { Reason = "the worker's disk use is not reported, so check it yourself" };
        }

        return decision;
    }
}
