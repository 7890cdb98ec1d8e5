using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement;

/// <summary>Checks whether a drain can finish.</summary>
internal static class DrainCheck
{
    /// <summary>Finds replicas of a worker that cannot be placed elsewhere.</summary>
    /// <returns>
    /// A message that explains why these replicas cannot move; null if every replica can be placed.
    /// </returns>
    public static CodedMessage? FindObstacle(PlacementDraft draft, Worker worker)
    {
        var others = EligibleWorkers.Of(draft, exceptId: worker.Id);
        var context = new PlacementContext(draft, isLimited: false);
        var stuck = 0;
        Shard? firstStuck = null;
        foreach (var id in worker.Shards)
        {
            if (draft.FindShard(id) is { Retiring: false } shard && !HasEnoughTargets(context, shard, worker, others))
            {
                stuck++;
                firstStuck ??= shard;
            }
        }

        return firstStuck is null
            ? null
            : (BasicWorkers.FindObstacle(draft, firstStuck) ?? CopyMarks.FindObstacleToLeaving(draft, firstStuck, worker.Id)) is { } obstacle
            ? MessageCode.CannotDrainBecause.With(worker.Id, obstacle)
            : others.Workers.Any(other => DeciderChain.FindRefusal(CreateQuestion(context, firstStuck, other, worker)) is CopyDecider)
            ? MessageCode.CannotDrainCopies.With(worker.Id, stuck, worker.Shards.Count, firstStuck.Id)
            : MessageCode.CannotDrain.With(
                worker.Id,
                stuck,
                worker.Shards.Count,
                firstStuck.Id,
                firstStuck.Replicas,
                others.Workers.Length,
                others.ExplainIneligible(),
                ExplainShard(context, firstStuck, worker, others));
    }

    // Counts all replicas that leave the shard, not just this one: two concurrent drains must not rely on the same worker.
    private static bool HasEnoughTargets(PlacementContext context, Shard shard, Worker drained, EligibleWorkers others)
    {
        var needed = shard.ReplicationFactor - CountStaying(context, shard, drained);
        foreach (var other in others.Workers)
        {
            if (needed <= 0)
            {
                return true;
            }

            needed -= DeciderChain.EvaluateShard(CreateQuestion(context, shard, other, drained)) == Verdict.No ? 0 : 1;
        }

        return needed <= 0;
    }

    // The new replica of a move in progress counts, and the replica that it replaces does not.
    private static int CountStaying(PlacementContext context, Shard shard, Worker drained)
    {
        var (source, target) = (shard.Move?.SourceId ?? 0, shard.Move?.TargetId ?? 0);
        var staying = target != 0 && !shard.Replicas.Contains(target) && Stays(target) ? 1 : 0;
        foreach (var replica in shard.Replicas)
        {
            staying += replica != source && Stays(replica) ? 1 : 0;
        }

        return staying;

        bool Stays(ulong id) =>
            id != drained.Id && context.State.FindWorker(id) is { IsDraining: false, IsDown: false };
    }

    private static CodedMessage ExplainShard(PlacementContext context, Shard shard, Worker drained, EligibleWorkers others)
    {
        var refusals = new SortedDictionary<MessageCode, int>();
        foreach (var other in others.Workers)
        {
            var question = CreateQuestion(context, shard, other, drained);
            if (DeciderChain.FindRefusal(question) is { } refusal && refusal.Evaluate(question) == Verdict.No)
            {
                var code = refusal.Short.Code!.Value;
                refusals[code] = refusals.GetValueOrDefault(code) + 1;
            }
        }

        return refusals.Count == 0
            ? CodedMessage.Empty
            : MessageCode.ShardMayNotGo.With(shard.Id, ImmutableArray.CreateRange(refusals.Select(refusal =>
                (MessageArgument)MessageCode.ListItemWithCount.With(refusal.Value, refusal.Key.With()))));
    }

    private static PlacementQuestion CreateQuestion(PlacementContext context, Shard shard, Worker other, Worker drained) =>
        new(context, other, shard, MoveKind.Drain, drained.Id);
}
