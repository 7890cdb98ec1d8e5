using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>Checks whether the other workers' lists can take all replicas of the draining workers together.</summary>
internal static class DrainRoom
{
    /// <summary>Explains that some replicas would not fit; null if all do.</summary>
    public static CodedMessage? FindObstacle(PlacementDraft draft, Worker drained)
    {
        var context = new PlacementContext(draft, enforcesMoveLimits: false) { ExcludedWorkerIds = [drained.Id] };
        var replicas = draft.AllWorkers
            .Where(worker => worker.IsDraining || worker.Id == drained.Id)
            .SelectMany(worker => FindShardsToMove(draft, worker).Select(shard => (Shard: shard, SourceId: worker.Id)))
            .ToArray();
        var leastFullFirst = new SortedSet<(long Bytes, ulong Id)>(
            context.Eligible.Select(worker => (draft.GetListBytes(worker.Id), worker.Id)));

        // Few clusters come near the limit. A node id makes an entry less than twice as long.
        var mostBytes = 2 * replicas.Sum(replica => AssignmentBytes.MeasureEntry(draft, replica.Shard));
        if (leastFullFirst.Max.Bytes + mostBytes <= AssignmentListSize.MaxBytes)
        {
            return null;
        }

        var leftOverCount = replicas.Count(each => IsLeftOver(context, leastFullFirst, each.Shard, each.SourceId));
        return leftOverCount == 0 ? null : MessageCode.DrainDoesNotFit.With(drained.Id, leftOverCount, replicas.Length);
    }

    private static IEnumerable<Shard> FindShardsToMove(PlacementDraft draft, Worker worker) => worker.ShardIds
        .Select(id => draft.FindShard(id)!)
        .Where(shard => !shard.Retiring && shard.Replicas.Contains(worker.Id) && shard.Move?.SourceId != worker.Id)
        .Where(shard => shard.Replicas.Length <= shard.ReplicationFactor || shard.IsMoving);

    // Gives the replica to the emptiest list that may take it. One that has no target for another reason is not this
    // check's concern.
    private static bool IsLeftOver(
        PlacementContext context, SortedSet<(long Bytes, ulong Id)> leastFullFirst, Shard shard, ulong sourceId)
    {
        var list = leastFullFirst.FirstOrDefault(each => MayTake(context, each.Id, shard, sourceId));
        if (context.State.FindWorker(list.Id) is not { } target)
        {
            return false;
        }

        var bytes = list.Bytes + ListRoom.MeasureNewEntry(context.State, shard, target);
        if (bytes > AssignmentListSize.MaxBytes)
        {
            return true;
        }

        leastFullFirst.Remove(list);
        leastFullFirst.Add((bytes, list.Id));
        return false;
    }

    private static bool MayTake(PlacementContext context, ulong workerId, Shard shard, ulong sourceId)
    {
        var worker = context.State.FindWorker(workerId)!;
        return context.GetRules(shard).Allows(worker)
            && DeciderChain.EvaluateShard(new(context, worker, shard, MoveKind.Drain, sourceId)) != Verdict.No;
    }
}
