using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Checkers;
using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Scheduling.Fixes;

/// <summary>Finds shards with more replicas than their replication factor, and plans to remove the extras.</summary>
internal sealed class SurplusChecker : ShardChecker
{
    public override CheckDefinition Definition => Checks.ShardsOverReplicated;

    public override SchedulingKind? FixedBy => SchedulingKind.Repair;

    public override bool IsViolated(HealthContext context, in ShardTally tally)
    {
        // A move other than a trim may add an extra replica for a while, which is no violation.
        var isIdleOrTrimming = tally.Shard.Move is null or { Kind: MoveKind.Trim };
        return HasSurplus(tally.Shard) && isIdleOrTrimming;
    }

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) =>
        InvariantText.Of($"{tally.Shard.Replicas.Length} replicas instead of {tally.Shard.ReplicationFactor}");

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        var snapshot = context.Snapshot;
        var problem = $"{Wording.FormatShards(shardIds, "has", "have")} more replicas than the replication factor";
        if (context.Advice.IsAnyBlockedByBasicWorker(shardIds))
        {
            return new(Severity.Warning, problem, "load the vectors into a new collection and delete this one: "
                + $"workers that report only shard leaders cannot give up a replica; {ReplicaAdvice.SeeBasicManual}");
        }

        // A removal may need a scrub first. One piece of advice covers all shards: the first that fits any of them.
        var shardsByCheck = shardIds.Select(id => snapshot.Shards[id])
            .ToLookup(shard => ScrubNeeds.GetSurplusCheck(snapshot, shard));
        if (shardsByCheck[SurplusCheck.Due].FirstOrDefault() is { } unscrubbed)
        {
            var advice = AdviseScrub(snapshot, unscrubbed);
            return new(Severity.Warning, problem + ", and the removal waits for a scrub", advice);
        }

        // A finished scrub may have found, for example, that only the leaving replica holds some vectors.
        var scrubbedButWaiting = shardsByCheck[SurplusCheck.Done]
            .FirstOrDefault(shard => ScrubNeeds.ExplainWaitingRemoval(snapshot, shard) is not null);
        if (scrubbedButWaiting is not null)
        {
            return new(
                Severity.Warning,
                problem + ", and the removal waits because it might lose vectors",
                AdviseAgainstLoss(snapshot, scrubbedButWaiting));
        }

        if (shardsByCheck[SurplusCheck.Waived].FirstOrDefault() is { } waived)
        {
            return new(
                Severity.Warning,
                problem + ", and an operator has accepted that the removal may lose vectors",
                "run " + ShellCommand.Of("moves")
                    + " to follow it. To withdraw that, repeat " + ReplicaAdvice.SetPlacement
                    + $" for collection {QuotedText.Whole(waived.Collection)} without --accept-loss");
        }

        // Every shard has passed its scrub, or needs none.
        var follow = "run " + ShellCommand.Of("moves") + " to follow the removal of the extra replicas";
        return new(Severity.Warning, problem, follow);
    }

    public override Wait? PlanFix(MovePlanning planning, Shard shard)
    {
        if (planning.FindWaitUntilIdleAndLive(shard) is { } wait)
        {
            return wait;
        }

        if (RemovedReplicas.Exist(shard))
        {
            // The group is smaller than the list of replicas, so it may have no surplus at all.
            return new Wait(WaitReason.NeedsOperator, shard);
        }

        var reason = MessageCode.PlanReplicasWanted.With(shard.Id, shard.Replicas.Length, shard.ReplicationFactor);
        var sourceId = shard.LearnerId ?? ChooseReplicaToRemove(planning, shard);
        return planning.RemoveReplicaOrWait(shard, MoveKind.Trim, sourceId, reason);
    }

    protected override IEnumerable<Shard> FindShardsToFix(MovePlanning planning) => planning.Snapshot.MisreplicatedShards
        .Select(id => planning.Snapshot.Shards[id])
        .Where(HasSurplus)
        .OrderBy(shard => shard.Replicas.Length);

    private static bool HasSurplus(Shard shard) => shard.Replicas.Length > shard.ReplicationFactor;

    private static AdviceText AdviseScrub(PlacementSnapshot snapshot, Shard shard)
    {
        var scrub = ShellCommand.Of("scrub", shard.Collection);
        if (SurplusRule.FindAwaitedWorkerId(snapshot, shard) is { } workerId)
        {
            var id = InvariantText.Of($"{workerId}");
            return $"bring worker {id} back, or run " + ShellCommand.Of("worker disk-lost", id)
                + " if its disk is gone. Then run " + scrub + ". "
                + "Or repeat " + ReplicaAdvice.SetPlacement + " with --accept-loss";
        }

        if (SurplusRule.FindWorkerIdToConfirm(snapshot, shard) is { } confirmedId)
        {
            return "the last scrub found no vectors, which proves nothing. "
                + InvariantText.Of($"If all empty shards of worker {confirmedId} should be empty, run ")
                + ScrubAdvice.BuildCommand("worker confirm", [confirmedId], "--allow-empty")
                + ". Otherwise run " + scrub + " again";
        }

        // An older release has stored this scrub, and did not record a confirmation as empty.
        var hint = shard.Scrub is { WasEmpty: true, Emptiness: null }
            ? "If its shards are meant to be empty, repeat " + ReplicaAdvice.SetPlacement + " with --accept-loss"
            : "Under writes each removal needs a new scrub, so keep " + ShellCommand.Of("scrub --all --follow")
                + " running";
        return "run " + scrub + " while all its workers are up. " + hint;
    }

    private static AdviceText AdviseAgainstLoss(PlacementSnapshot snapshot, Shard shard)
    {
        var collection = QuotedText.Whole(shard.Collection);
        var remedy = CopyRules.AreAllMarked(snapshot, shard)
            ? $"load a new collection in place of collection {collection}"
            : $"repair the copies that should keep collection {collection}";
        return $"{remedy}, or repeat " + ReplicaAdvice.SetPlacement + " with --accept-loss";
    }

    private static ulong ChooseReplicaToRemove(MovePlanning planning, Shard shard)
    {
        var snapshot = planning.Snapshot;
        var rules = snapshot.FindCollection(shard.Collection)?.Placement;
        var workers = shard.Replicas.Select(id => snapshot.Workers[id]);

        // One worker often leads all shards, and would keep them all if the leader's copy always stayed.
        var spread = planning.SpreadsCollections ? planning.Health.GetSpread(shard.Collection) : null;

        // The criteria are compared in order. A higher number wins, and true wins over false.
        var mostDispensable = workers.MaxBy(worker => (
            CopyDefects: CopyRemovalRank.Of(snapshot.GetReplica(shard, worker)),
            IsOutsideGroup: snapshot.GetReplica(shard, worker).StaysOutside,
            snapshot.GetReplica(shard, worker).IsBehind,
            worker.IsDraining,
            BreaksRules: rules?.Allows(worker) == false,
            Neighbours: Topology.CountNeighbours(snapshot, shard, worker, worker.Id),
            ExcessOfCollection: spread?.GetExcess(worker.Id) ?? 0,
            IsFollower: worker.Id != shard.LeaderId,
            ReplicaCount: planning.Context.InFlight.GetProjectedReplicaCount(worker),
            worker.Id));
        return mostDispensable!.Id;
    }
}
