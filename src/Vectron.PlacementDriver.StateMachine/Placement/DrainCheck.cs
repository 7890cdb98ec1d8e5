using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>Checks whether a drain can finish.</summary>
internal static class DrainCheck
{
    /// <summary>Finds replicas of a worker that cannot be placed elsewhere.</summary>
    /// <returns>
    /// A message that explains why these replicas cannot move; null if every replica can be placed.
    /// </returns>
    public static CodedMessage? FindObstacle(PlacementDraft draft, Worker worker) =>
        FindUnplaceableReplicas(draft, worker)
        ?? (draft.FeatureLevel >= Level13.CountedLists ? DrainRoom.FindObstacle(draft, worker) : null);

    /// <summary>Like <see cref="FindObstacle"/>, but judges each replica on its own.</summary>
    public static CodedMessage? FindUnplaceableReplicas(PlacementDraft draft, Worker worker)
    {
        var context = new PlacementContext(draft, enforcesMoveLimits: false);
        var stuckCount = 0;
        Shard? firstStuckShard = null;
        foreach (var id in worker.Shards)
        {
            if (draft.FindShard(id) is { Retiring: false } shard && !HasEnoughTargets(context, shard, worker))
            {
                stuckCount++;
                firstStuckShard ??= shard;
            }
        }

        return firstStuckShard is null ? null : ExplainStuckDrain(draft, context, worker, firstStuckShard, stuckCount);
    }

    // Requires a target for every replica that is leaving the shard, not only for the drained worker's replica, because
    // two concurrent drains must not rely on the same target.
    private static bool HasEnoughTargets(PlacementContext context, Shard shard, Worker drainedWorker)
    {
        var neededTargets = shard.ReplicationFactor - CountRemainingReplicas(context, shard, drainedWorker);
        var foundTargets = 0;
        foreach (var otherWorker in context.GetMatchingWorkers(shard).EligibleWorkers)
        {
            if (foundTargets >= neededTargets)
            {
                break;
            }

            if (otherWorker.Id != drainedWorker.Id && CanTakeReplica(context, shard, otherWorker, drainedWorker))
            {
                foundTargets++;
            }
        }

        return foundTargets >= neededTargets;
    }

    // The shard deciders refuse, among others, a worker that holds the shard or was once a member. They may also
    // throttle a move, but that only delays it.
    private static bool CanTakeReplica(PlacementContext context, Shard shard, Worker otherWorker, Worker drainedWorker)
    {
        var request = CreateRequest(context, shard, otherWorker, drainedWorker);
        return DeciderChain.EvaluateShard(request) != Verdict.No;
    }

    // For a move in progress, counts the new replica instead of the replica that it replaces.
    private static int CountRemainingReplicas(PlacementContext context, Shard shard, Worker drainedWorker)
    {
        var remaining = 0;
        var move = shard.Move;
        if (move is { HasTarget: true })
        {
            var isTargetYetToJoin = !shard.Replicas.Contains(move.TargetId);
            if (isTargetYetToJoin && KeepsReplica(move.TargetId))
            {
                remaining++;
            }
        }

        foreach (var replicaId in shard.Replicas)
        {
            var isMovingAway = move is not null && move.SourceId == replicaId;
            if (!isMovingAway && KeepsReplica(replicaId))
            {
                remaining++;
            }
        }

        var isTargetLeaving = move is { HasTarget: true } && !KeepsReplica(move.TargetId);
        if (isTargetLeaving && KeepsReplica(move!.SourceId) && CanSourceStayOrReturn(context, shard, move))
        {
            remaining++;
        }

        return remaining;

        bool KeepsReplica(ulong id) =>
            id != drainedWorker.Id && context.State.FindWorker(id) is { IsDraining: false, IsDown: false };
    }

    // The deciders refuse the source as a target, because it still hosts the shard.
    private static bool CanSourceStayOrReturn(PlacementContext context, Shard shard, ShardMove move)
    {
        var (state, source) = (context.State, context.State.FindWorker(move.SourceId)!);
        var isRefusedAsHost = shard.IsHost(source.Id) && context.GetRules(shard).Allows(source);
        return isRefusedAsHost
            && state.FeatureLevel >= Level13.WantedTargets
            && (UnwantedTargets.CanGiveUpTarget(state, shard, move) || ReturnRule.GetsOwnNodeId(state, shard, source));
    }

    // Chooses the most specific explanation that fits the first stuck shard.
    private static CodedMessage ExplainStuckDrain(
        PlacementDraft draft, PlacementContext context, Worker worker, Shard firstStuckShard, int stuckCount)
    {
        var obstacle = BasicWorkers.FindObstacle(draft, firstStuckShard)
            ?? draft.CopyRules.FindMarkObstacle(draft, firstStuckShard, worker.Id);
        if (obstacle is not null)
        {
            return MessageCode.CannotDrainBecause.With(worker.Id, obstacle);
        }

        // Unlike HasEnoughTargets, the explanation also counts the workers that the collection's rules exclude.
        var otherWorkers = EligibleWorkers.Of(draft, excludedWorkerId: worker.Id);
        if (IsAnyTargetRefusedForEmptyCopy(context, firstStuckShard, worker, otherWorkers))
        {
            return MessageCode.CannotDrainCopies.With(worker.Id, stuckCount, worker.Shards.Count, firstStuckShard.Id);
        }

        return MessageCode.CannotDrain.With(
            worker.Id,
            stuckCount,
            worker.Shards.Count,
            firstStuckShard.Id,
            firstStuckShard.Replicas,
            otherWorkers.Workers.Length,
            otherWorkers.ExplainIneligible(),
            ExplainRejections(context, firstStuckShard, worker, otherWorkers));
    }

    // CopyDecider never throttles. It refuses a target whose new copy might be empty.
    private static bool IsAnyTargetRefusedForEmptyCopy(
        PlacementContext context, Shard shard, Worker drainedWorker, EligibleWorkers otherWorkers)
    {
        foreach (var otherWorker in otherWorkers.Workers)
        {
            var request = CreateRequest(context, shard, otherWorker, drainedWorker);
            if (DeciderChain.FindObjectingDecider(request) is CopyDecider)
            {
                return true;
            }
        }

        return false;
    }

    private static CodedMessage ExplainRejections(
        PlacementContext context, Shard shard, Worker drainedWorker, EligibleWorkers otherWorkers)
    {
        var rejectionCounts = new SortedDictionary<MessageCode, int>();
        foreach (var otherWorker in otherWorkers.Workers)
        {
            var request = CreateRequest(context, shard, otherWorker, drainedWorker);
            var decider = DeciderChain.FindObjectingDecider(request);

            // An objecting decider may merely throttle the move, which does not rule the worker out.
            if (decider is not null && decider.Evaluate(request) == Verdict.No)
            {
                var code = decider.ShortReason.Code!.Value;
                rejectionCounts[code] = rejectionCounts.GetValueOrDefault(code) + 1;
            }
        }

        if (rejectionCounts.Count == 0)
        {
            return CodedMessage.Empty;
        }

        // The message lists each reason for rejecting a target, with the number of workers that it ruled out.
        var items = rejectionCounts.Select(entry => DescribeRejection(entry.Key, entry.Value));
        return MessageCode.ShardMayNotGo.With(shard.Id, ImmutableArray.CreateRange(items));
    }

    private static MessageArgument DescribeRejection(MessageCode reason, int workerCount) =>
        MessageCode.ListItemWithCount.With(workerCount, reason.With());

    private static PlacementRequest CreateRequest(
        PlacementContext context, Shard shard, Worker otherWorker, Worker drainedWorker) =>
        new(context, otherWorker, shard, MoveKind.Drain, drainedWorker.Id);
}
