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
    public static ShardExplanation Explain(PlacementSnapshot snapshot, Shard shard, Worker? candidate = null, CancellationToken cancellationToken = default)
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

        if (shard.PlacedByHand?.Where(shard.Replicas.Contains).ToArray() is [_, ..] placedByHand)
        {
            sentences.Add($"An operator placed it on {Wording.FormatWorkers(placedByHand)}, so balancing leaves it there.");
        }

        sentences.AddRange(ShardLoadDescriber.Describe(snapshot, shard));
        sentences.AddRange(ShardOutlook.Describe(snapshot, shard, cancellationToken));
        ImmutableArray<Decision> decisions = [];
        if (candidate is not null)
        {
            (var summary, decisions) = ExplainWorker(snapshot, shard, candidate);
            sentences.Add(summary);
        }

        return new ShardExplanation(shard.Id, snapshot.Revision, sentences.ToImmutable(), decisions);
    }

    private static string DescribeShard(PlacementSnapshot snapshot, Shard shard) =>
        InvariantText.Of($"Shard {shard.Id} of collection {QuotedText.Of(shard.Collection)} is at epoch {shard.Epoch} on {Wording.FormatWorkers(shard.Replicas)}, ")
        + $"{ShardTally.Of(snapshot, shard).Describe()}; "
        + (shard.LeaderId == 0 ? "no leader was reported yet." : InvariantText.Of($"worker {shard.LeaderId} leads it."));

    // Below feature level 5, the state does not record why a copy is unverified.
    private static string DescribeCopy(in Replica replica) => replica switch
    {
        { Reason: CopyReason.Lacking } => " Its copy is incomplete: a scrub found missing vectors.",
        { Reason: CopyReason.Stale } => " Its copy is stale: a scrub found old values or deleted vectors.",
        { State.FeatureLevel: < FeatureLevels.CopyReasons } => replica.HasEvidence ? " Its copy is unverified and might lack vectors." : "",
        { HasEvidence: true, Reason: CopyReason.Late } => " Its copy is unverified and might lack vectors: it started late.",
        { HasEvidence: true } => " Its copy is unverified and might lack vectors: it has a gap.",
        { IsProven: false } => " Its copy is in doubt until the next clean scrub.",
        _ => "",
    };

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
        return InvariantText.Of($"Worker {id} ({role}{zone}{status}) {DescribeReplica(snapshot, shard, worker)}.{copyNote}")
            + (FindReasonForNoAssignments(snapshot, worker) is { } reason ? $" It gets no assignment list, {reason}." : "");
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

    private static string DescribeReplica(PlacementSnapshot snapshot, Shard shard, Worker worker)
    {
        var replica = snapshot.GetReplica(shard, worker);
        var stoppedText = $"stopped running it {Wording.FormatDuration(snapshot.ClockUnixMs - replica.StoppedSinceUnixMs)} ago";
        return (HealthOf.Worker(worker), replica.Health) switch
        {
            (WorkerHealth.Retired, _) => "is retired: its disk is lost",
            ((WorkerHealth.Silent or WorkerHealth.Down) and var health, _) =>
                $"is {HealthNames.Of(health)}: its last heartbeat came {Wording.FormatDuration(snapshot.ClockUnixMs - worker.LastHeartbeatUnixMs)} ago",
            (WorkerHealth.Joining, _) => "has restarted and has sent no heartbeat yet",
            (_, ReplicaHealth.Stopped) when !shard.Bootstrapped || worker.Id == shard.JoiningWorkerId => "has not started it yet",
            (_, ReplicaHealth.Stopped) => stoppedText,
            (_, ReplicaHealth.Dead) => stoppedText + ", so the replica is dead",
            (_, ReplicaHealth.Hung) => "sends heartbeats, but the replica is hung",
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

    private static (string Summary, ImmutableArray<Decision> Decisions) ExplainWorker(
        PlacementSnapshot snapshot, Shard shard, Worker candidate)
    {
        if (shard.IsHost(candidate.Id))
        {
            return (InvariantText.Of($"Worker {candidate.Id} {DescribeAssignment(snapshot, candidate)}."), []);
        }

        // The deciders judge the shard's most urgent move. If the shard needs no move, they judge a balancing move.
        var context = new PlacementContext(snapshot);
        var request = new PlacementRequest(context, candidate, shard, MoveKind.Rebalance, FindMostLoadedReplica(context, shard));
        if (FindMostUrgentMove(snapshot, shard) is { } urgentMove)
        {
            request = request with { Kind = urgentMove.Kind, SourceId = urgentMove.SourceId };
        }

        // CreateRange calls HidePlaceholder(decision, candidate.Load) for each decision.
        var decisions = ImmutableArray.CreateRange(DeciderChain.Explain(request), HidePlaceholder, candidate.Load);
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

    // Some workers report a fixed placeholder as their disk usage. An explanation must not quote it as a measurement.
    private static Decision HidePlaceholder(Decision decision, WorkerLoad load) =>
        decision is { Decider: "disk" or "disk-space", Verdict: Verdict.Yes }
        && !MeasuredLoad.HasDisk(load.CpuMilliPercent, load.DiskMilliPercent)
            ? decision with { Reason = "the worker's disk use is not reported, so check it yourself" }
            : decision;

    // Finds the most urgent move that the shard needs: a repair, an additional replica, or a drain.
    private static (MoveKind Kind, ulong SourceId)? FindMostUrgentMove(PlacementSnapshot snapshot, Shard shard)
    {
        var deadId = shard.Replicas.FirstOrDefault(id => snapshot.IsDead(shard, id));
        var drainingId = shard.Replicas.FirstOrDefault(id => snapshot.Workers[id].IsDraining);
        if (deadId != 0)
        {
            return (MoveKind.Repair, deadId);
        }

        if (shard.Replicas.Length < shard.ReplicationFactor)
        {
            return (MoveKind.FillUp, SourceId: 0);
        }

        return drainingId != 0 ? (MoveKind.Drain, drainingId) : null;
    }

    private static ulong FindMostLoadedReplica(PlacementContext context, Shard shard) => shard.Replicas
        .OrderByDescending(id => context.State.FindWorker(id) is { } worker ? context.InFlight.GetProjectedReplicaCount(worker) : 0)
        .ThenBy(id => id)
        .FirstOrDefault();
}
