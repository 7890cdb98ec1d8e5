using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>
/// Finds out whether a shard is waiting for a scrub that compares all its copies. Such a scrub is needed to prove that
/// a distrusted copy holds all vectors, and before a surplus replica (one beyond the replication factor) is removed.
/// </summary>
public static class ScrubNeeds
{
    // Every scrub begins at or after this revision, so any scrub will do.
    private const long FirstRevision = 1;

    /// <summary>
    /// Returns the revision at or after which a scrub must begin to meet the shard's needs. Null if neither a
    /// distrusted copy nor a removal is waiting for a scrub.
    /// </summary>
    public static long? FindWantedRevision(IPlacementState state, Shard shard)
    {
        long? wanted = IsRemovalWaitingForScrub(state, shard) ? GetRevisionForRemoval(state, shard) : null;

        // A record holds a reason against one copy. One scrub must serve all needs, so the latest revision wins.
        foreach (var record in shard.CopyRecords ?? [])
        {
            var isCopyWaiting = CanScrubProve(state, shard, record.WorkerId) && !WasComparedSince(shard, record);
            if (isCopyWaiting)
            {
                var wantedSoFar = wanted ?? FirstRevision;
                wanted = Math.Max(wantedSoFar, record.Revision);
            }
        }

        return wanted;
    }

    private static bool IsRemovalWaitingForScrub(IPlacementState state, Shard shard)
    {
        var isRemovalUnderWay = shard.Move is { Phase: MovePhase.Removing };
        return GetSurplusCheck(state, shard) == SurplusCheck.Due && !isRemovalUnderWay;
    }

    private static long GetRevisionForRemoval(IPlacementState state, Shard shard)
    {
        // After each removal, ask for a newer scrub. Do not ask just because the last scrub has expired, or a
        // shard whose removal is paused would jump the scrub queue again and again.
        if (WasReplicaRemovedSinceComparison(state, shard))
        {
            return shard.Scrub!.ComparedRevision + 1;
        }

        // Surplus.Revision is when an event, such as a restart, last made earlier scrubs worthless.
        return shard.Surplus is { } surplus ? Math.Max(FirstRevision, surplus.Revision) : FirstRevision;
    }

    private static bool WasReplicaRemovedSinceComparison(IPlacementState state, Shard shard) =>
        SurplusRule.WasCompared(state, shard) && !shard.Scrub!.ComparedIds.All(shard.Replicas.Contains);

    private static bool CanScrubProve(IPlacementState state, Shard shard, ulong workerId)
    {
        if (!shard.Replicas.Contains(workerId))
        {
            return false;
        }

        var replica = state.GetReplica(shard, workerId);
        return replica is { IsCatchingUp: false, IsDiskLost: false } && CopyProof.CanScrubProve(replica);
    }

    private static bool WasComparedSince(Shard shard, CopyRecord record) =>
        shard.Scrub is { } scrub && scrub.Covers(record.Revision, [record.WorkerId]);

    /// <summary>Says whether the removal of a shard's surplus replicas still needs a scrub.</summary>
    public static SurplusCheck GetSurplusCheck(IPlacementState state, Shard shard)
    {
        if (shard.Surplus is { AcceptsLoss: true })
        {
            return SurplusCheck.Waived;
        }

        if (!SurplusRule.NeedsScrub(state, shard))
        {
            return SurplusCheck.None;
        }

        if (!SurplusRule.WasCompared(state, shard))
        {
            return SurplusCheck.Due;
        }

        // A scrub has compared the copies, but it expires as writes and time pass.
        var awaitsNewerScrub = ExplainWaitingRemoval(state, shard) is { Code: MessageCode.RemovalAwaitsScrub };
        return awaitsNewerScrub ? SurplusCheck.Due : SurplusCheck.Done;
    }

    /// <summary>
    /// Explains why removing the next surplus replica might lose vectors. Null if that replica may go, if the shard has
    /// no surplus replica, or if another kind of move is in progress.
    /// </summary>
    public static CodedMessage? ExplainWaitingRemoval(IPlacementState state, Shard shard)
    {
        var hasSurplus = shard.Replicas.Length > shard.ReplicationFactor;
        var hasOtherMove = shard.Move is { Kind: not MoveKind.Trim };
        if (!hasSurplus || hasOtherMove)
        {
            return null;
        }

        var nextToGo = state.GetReplicas(shard).MaxBy(CopyRemovalRank.Of);
        var mayGo = CopyRule.MayReplace(state, shard, MoveKind.Trim, nextToGo.WorkerId, target: null);
        return mayGo ? null : CopyRule.ExplainWhyKept(state, shard, nextToGo.WorkerId);
    }
}
