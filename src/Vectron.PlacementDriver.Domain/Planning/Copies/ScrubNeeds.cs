using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>Says what waits for a scrub of a shard.</summary>
public static class ScrubNeeds
{
    /// <summary>
    /// The revision since which a doubt or a removal waits for a comparison of all copies. Null if nothing waits, or if
    /// such a comparison has been recorded and still counts.
    /// </summary>
    public static long? FindWantedRevision(IPlacementState state, Shard shard)
    {
        long? revision = FindRevisionForRemoval(state, shard);
        foreach (var record in shard.CopyRecords ?? [])
        {
            if (CanScrubProve(state, shard, record.WorkerId)
                && shard.Scrub?.Covers(record.Revision, [record.WorkerId]) != true)
            {
                revision = Math.Max(revision ?? 1, record.Revision);
            }
        }

        return revision;
    }

    /// <summary>Says where the removal of a shard's surplus replicas stands with its scrub.</summary>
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

        var awaitsScrub = !SurplusRule.WasCompared(state, shard)
            || ExplainWaitingRemoval(state, shard)?.Code == MessageCode.RemovalAwaitsScrub;
        return awaitsScrub ? SurplusCheck.Due : SurplusCheck.Done;
    }

    /// <summary>Explains why a shard keeps its surplus replicas to protect vectors; null if it has none, or one may go.</summary>
    public static CodedMessage? ExplainWaitingRemoval(IPlacementState state, Shard shard)
    {
        var hasSurplus = shard.Replicas.Length > shard.ReplicationFactor;
        var hasOtherMove = shard.Move is { Kind: not MoveKind.Trim };
        if (!hasSurplus || hasOtherMove)
        {
            return null;
        }

        var nextToGo = state.GetReplicas(shard).MaxBy(RankForRemoval);
        var mayGo = CopyRule.MayReplace(state, shard, MoveKind.Trim, nextToGo.WorkerId, target: null);
        return mayGo ? null : CopyRule.ExplainWhyKept(state, shard, nextToGo.WorkerId);
    }

    /// <summary>
    /// Ranks a surplus replica by its copy; the highest goes first. Copies with evidence come before the others, and
    /// among them the nearly complete ones last.
    /// </summary>
    internal static (bool, bool, bool, bool, bool, int, bool) RankForRemoval(Replica replica) => (
        !replica.IsComplete,
        !replica.IsNearlyComplete,
        replica.IsNewcomer,
        replica.IsMarked && replica.State.FeatureLevel >= Upgrades.FeatureLevels.CopyReasons,
        !replica.IsProven,
        SurplusRule.CountBetterCopies(replica),
        replica.HasPoorIndex);

    private static bool CanScrubProve(IPlacementState state, Shard shard, ulong workerId)
    {
        if (!shard.Replicas.Contains(workerId))
        {
            return false;
        }

        var replica = state.GetReplica(shard, workerId);
        return replica is { IsCatchingUp: false, IsDiskLost: false } && CopyProof.CanScrubProve(replica);
    }

    // After a removal, the next one wants a new scrub. Expiry alone does not, or a paused removal would always go first.
    private static long? FindRevisionForRemoval(IPlacementState state, Shard shard)
    {
        if (GetSurplusCheck(state, shard) != SurplusCheck.Due || shard.Move is { Phase: MovePhase.Removing })
        {
            return null;
        }

        var lostReplicaSinceScrub = SurplusRule.WasCompared(state, shard)
            && !shard.Scrub!.ComparedIds.All(shard.Replicas.Contains);
        if (lostReplicaSinceScrub)
        {
            return shard.Scrub!.ComparedRevision + 1;
        }

        return Math.Max(1, shard.Surplus?.Revision ?? 0);
    }
}
