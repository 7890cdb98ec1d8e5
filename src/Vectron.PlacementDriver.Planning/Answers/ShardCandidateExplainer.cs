using System.Collections.Immutable;
using Vectron.PlacementDriver.Health.Advice;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>Explains why a shard is or is not on one worker, the candidate.</summary>
internal static class ShardCandidateExplainer
{
    /// <summary>Returns a summary and, unless the candidate already hosts the shard, each decider's answer.</summary>
    public static (string Summary, ImmutableArray<Decision> Decisions) Explain(
        PlacementSnapshot snapshot, Shard shard, Worker candidate)
    {
        if (shard.IsHost(candidate.Id))
        {
            var assignment = ShardHostDescriber.DescribeAssignment(snapshot, candidate);
            return (InvariantText.Of($"Worker {candidate.Id} {assignment}."), []);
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
