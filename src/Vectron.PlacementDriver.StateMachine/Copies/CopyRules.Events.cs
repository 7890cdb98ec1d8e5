using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Copies;

// What a worker's registration and heartbeats mean for its replicas' copies.
internal partial class CopyRules
{
    /// <summary>Returns a worker that has just registered, with the indexes that it had before.</summary>
    /// <remarks>A restarted worker reports no applied index until the next write, so its last ones are kept.</remarks>
    public virtual Worker WithIndexesAfterRestart(PlacementDraft draft, Worker before, Worker registered) =>
        registered with { Indexes = before.Indexes, EarlierIndexes = null };

    /// <summary>Which of a heartbeat's applied indexes the worker's record keeps: all of them.</summary>
    public virtual ImmutableArray<ReplicaIndex>? GetIndexesToStore(ImmutableArray<ReplicaIndex>? indexes) => indexes;

    /// <inheritdoc cref="CopyEvidence.HandleRestart"/>
    public virtual void HandleRestart(PlacementDraft draft, Worker worker) => CopyEvidence.HandleRestart(draft, worker);

    /// <inheritdoc cref="CopyEvidence.HandleGainOfFullSnapshots"/>
    public virtual void HandleGainOfFullSnapshots(PlacementDraft draft, Worker before) =>
        CopyEvidence.HandleGainOfFullSnapshots(draft, before);

    /// <inheritdoc cref="CopyEvidence.ApplyHeartbeat"/>
    public virtual void ApplyHeartbeat(PlacementDraft draft, Worker before, RecordHeartbeat heartbeat) =>
        CopyEvidence.ApplyHeartbeat(draft, before, heartbeat);

    /// <summary>Does nothing, because the worker's next heartbeat judges the replicas that hang.</summary>
    public virtual void HandleHungReplicas(PlacementDraft draft, Worker worker, IEnumerable<ulong> shardIds)
    {
    }

    /// <inheritdoc cref="CopyProof.ProveIfPossible"/>
    public virtual Shard ProveIfPossible(in Replica replica) => CopyProof.ProveIfPossible(replica);
}
