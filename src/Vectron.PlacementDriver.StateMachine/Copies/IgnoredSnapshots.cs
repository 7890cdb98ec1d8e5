using System.Runtime.InteropServices;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>Distrusts the copies that may have ignored a Raft snapshot.</summary>
/// <remarks>
/// A snapshot carries its sender's applied index, and the receiver loads the vectors only if that index is above its
/// own. A restarted worker may report 0 until the shard's next write. If it leads, its snapshots then fill nobody,
/// although it announces full snapshots. The next write gives the receiver the right index, which hides the loss.
/// </remarks>
internal static partial class IgnoredSnapshots
{
    /// <summary>Whether a shard's snapshots count as full only if their sender reports an index.</summary>
    public static bool IsIndexRequired(IPlacementState state, Shard shard)
    {
        if (state.FeatureLevel < Level10.IndexedSnapshots)
        {
            return false;
        }

        // A restored or imported shard may have had writes that this state never saw.
        return shard.WasRestoredOrImported || CopyProof.GetHighestAppliedIndex(state, shard) > 0;
    }

    /// <summary>
    /// Whether receivers might ignore a replica's snapshots: it announces full snapshots of a shard that may have
    /// vectors, but is not known to report an index.
    /// </summary>
    public static bool MaySendWithoutIndex(in Replica sender) =>
        sender is { Worker.HasFullSnapshots: true, ReportsIndex: false } && IsIndexRequired(sender.State, sender.Shard);

    /// <summary>Whether the last heartbeat of a replica's running process showed that it has no index.</summary>
    public static bool HasShownNoIndex(in Replica replica)
    {
        if (replica is not { Worker.UnreportedIndexes: not null, ReportsIndex: false })
        {
            return false;
        }

        // A replica that has run since before the first write has lost no index if it never had one.
        var predatesFirstWrite = replica.AppliedIndex == 0 && HasRunSinceBeforeFirstWrite(replica);
        return !predatesFirstWrite;
    }

    /// <summary>
    /// Applies a heartbeat to the worker's shards. The draft must already hold the applied indexes from the heartbeat,
    /// but no index may have been raised yet, and the leaders that the heartbeat names must not be recorded yet.
    /// </summary>
    /// <param name="draft">The state.</param>
    /// <param name="workerBefore">The worker before the heartbeat.</param>
    /// <param name="views">The leaders that the heartbeat names, in order of shard id.</param>
    public static void ApplyHeartbeat(PlacementDraft draft, Worker workerBefore, List<ShardLeaderReport> views)
    {
        if (draft.FeatureLevel < Level10.IndexedSnapshots)
        {
            return;
        }

        var worker = draft.FindWorker(workerBefore.Id)!;
        List<ulong>? judgedShardIds = null;
        foreach (var stored in CopyEvidence.GetNonRetiringReplicas(draft, worker))
        {
            var replica = stored.With(WithTimeBeforeFirstWrite(stored, workerBefore));
            var leaderId = FindLeaderId(views, replica);
            var shard = MayWriteHideIgnoredSnapshot(replica, workerBefore)
                ? replica.Shard.WithoutProofByMove()
                : WithoutProofByMoveIfUntrusted(replica, leaderId);
            if (shard.MembersLackingWrites?.Contains(worker.Id) == true)
            {
                shard = JudgeMember(draft, draft.GetReplica(shard, worker), workerBefore, leaderId);
                if (leaderId != 0 && !replica.ReportsIndex)
                {
                    judgedShardIds ??= [];
                    judgedShardIds.Add(shard.Id);
                }
            }

            if (leaderId == worker.Id && !MayHeartbeatBeOvertaken(replica.With(shard).With(workerBefore)))
            {
                shard = ListMembersLackingWrites(draft.GetReplica(shard, worker));
                shard = WithoutExcuseForZero(draft.GetReplica(shard, worker));
            }

            if (!ReferenceEquals(shard, stored.Shard))
            {
                draft.Put(shard);
            }
        }

        // With its old index, a copy would get the same reason again after a scrub has cleared it.
        if (judgedShardIds is not null)
        {
            draft.Put(ReplicaIndexes.RaiseToHighest(draft, worker, judgedShardIds));
        }
    }

    private static ulong FindLeaderId(List<ShardLeaderReport> views, in Replica replica) =>
        IShardKeyed.Find<ShardLeaderReport>(CollectionsMarshal.AsSpan(views), replica.Shard.Id, replica.LikelyPosition)
            ?.LeaderId ?? 0;
}
