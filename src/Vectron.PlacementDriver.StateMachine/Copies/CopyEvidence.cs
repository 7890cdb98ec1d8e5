using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>
/// Looks for replicas that have fallen far behind, whenever a worker registers or sends a heartbeat. Such a replica may
/// get a Raft snapshot instead of log entries, and many workers' snapshots contain no vectors. Each method proposes a
/// reason to distrust the copy, and <see cref="LaggingCopy"/> decides which reason is recorded, if any. A weaker
/// reason never replaces a stronger one, so proposing Doubt cannot undo Late.
/// </summary>
internal static partial class CopyEvidence
{
    /// <summary>The log index at which workers start to compact a group's log.</summary>
    public const ulong CompactionStartIndex = 100;

    /// <summary>The maximum number of entries that a member can miss and still catch up from the log.</summary>
    public const ulong MaxMissedEntries = 50;

    /// <summary>
    /// Records a reason against each copy of a restarted worker that is far behind. The worker's shards also need a new
    /// scrub before they may remove a surplus replica.
    /// </summary>
    public static void HandleRestart(PlacementDraft draft, Worker worker)
    {
        foreach (var replica in GetNonRetiringReplicas(draft, worker))
        {
            // The new process has sent no heartbeat yet. If the old one reported neither a write nor a leader, the
            // replica counts as starting for the first time.
            var isFirstStart = replica is { AppliedIndex: 0, LeaderView: 0 };
            var proposedReason = isFirstStart ? CopyReason.Late : CopyReason.Gap;
            var shard = LaggingCopy.DistrustIfFarBehind(draft, replica, replica.AppliedIndex, proposedReason);
            PutIfChanged(draft, replica.Shard, draft.CopyRules.RequireNewScrub(draft, shard));
        }
    }

    /// <summary>
    /// Call this before recording that a worker now sends snapshots with vectors. The worker's old process may have
    /// sent an empty snapshot to a member that is just returning, so such a member gets a doubt if it is far behind.
    /// </summary>
    public static void HandleGainOfFullSnapshots(PlacementDraft draft, Worker before)
    {
        foreach (var upgraded in GetNonRetiringReplicas(draft, before))
        {
            var shard = upgraded.Shard;
            foreach (var memberId in upgraded.Shard.Replicas)
            {
                var member = draft.GetReplica(shard, memberId);

                // A member is returning if its worker is up, but its replica takes no part in the group yet.
                var isReturning = member is { TakesPart: false, Worker: { Healthy: true, IsSuspect: false } };
                if (isReturning && memberId != before.Id)
                {
                    shard = LaggingCopy.DistrustIfFarBehind(draft, member, member.AppliedIndex, CopyReason.Doubt);
                }
            }

            PutIfChanged(draft, upgraded.Shard, shard);
        }
    }

    /// <summary>
    /// Whether another replica is more than <see cref="MaxMissedEntries"/> ahead of the given index. Always false for a
    /// basic worker, which reports no indexes.
    /// </summary>
    public static bool IsFarBehind(in Replica replica, ulong index)
    {
        var othersIndex = CopyProof.GetHighestAppliedIndex(replica.State, replica.Shard, exceptId: replica.WorkerId);
        return othersIndex > index + MaxMissedEntries && replica.Worker is { IsBasic: false };
    }

    /// <summary>The worker's replicas of the shards that are not being deleted, in order of shard id.</summary>
    public static NonRetiringReplicas GetNonRetiringReplicas(PlacementDraft draft, Worker worker) => new(draft, worker);

    private static void PutIfChanged(PlacementDraft draft, Shard shard, Shard updated)
    {
        if (!ReferenceEquals(shard, updated))
        {
            draft.Put(updated);
        }
    }
}
