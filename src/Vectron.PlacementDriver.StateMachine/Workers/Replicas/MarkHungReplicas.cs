using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Workers.Replicas;

/// <summary>
/// Records the replicas that do not respond to requests although their workers send heartbeats. The command has one
/// list of hung replicas per worker, which replaces that worker's previous list. An empty list means that the worker
/// has recovered.
/// </summary>
/// <remarks>
/// Requests are routed to other replicas of these shards, and the worker gets no new replicas, unless a new shard would
/// otherwise have too few. Nothing is moved, because restarting the worker fixes the hang. If a hung replica misses
/// more entries than its shard's Raft log retains, the worker's heartbeats show the lag, and the copy stops counting as
/// proven (<c>CopyReason.Doubt</c>).
/// </remarks>
public sealed record MarkHungReplicas(ImmutableArray<HungReplicas> Workers) : Command
{
    /// <inheritdoc/>
    public override string? Validate()
    {
        var isListMissing = Workers.IsDefault || Workers.Any(worker => worker.Shards.IsDefault);
        return isListMissing ? "a list is missing" : null;
    }

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => Level2.HungReplicas;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        foreach (var (workerId, shards) in Workers)
        {
            if (draft.FindWorker(workerId) is not { } worker)
            {
                continue;
            }

            var hung = shards.Where(worker.Shards.Contains).ToImmutableSortedSet();
            if (hung.SetEquals(worker.GetHungShardIds()))
            {
                continue;
            }

            StoreHungShards(draft, worker, hung);
            draft.CopyRules.HandleHungReplicas(draft, worker, hung);
        }

        return CommandOutcome.Accepted();
    }

    private static void StoreHungShards(PlacementDraft draft, Worker worker, ImmutableSortedSet<ulong> hung)
    {
        if (hung.IsEmpty)
        {
            draft.Put(worker with { HungShards = null });
            draft.AddHistoryEntry(HistorySubject.Worker, MessageCode.ReplicasServeAgain.With(worker.Id), worker.Id);
            return;
        }

        draft.Put(worker with { HungShards = hung });
        var message = MessageCode.ReplicasHung.With(worker.Id, hung.Count, hung[0]);
        draft.AddHistoryEntry(HistorySubject.Worker, message, worker.Id);
    }
}
