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
            if (shard.Replicas.Contains(record.WorkerId)
                && state.GetReplica(shard, record.WorkerId) is { IsCatchingUp: false, IsDiskLost: false } replica
                && CopyProof.CanScrubProve(replica)
                && shard.Scrub?.Covers(record.Revision, [record.WorkerId]) != true)
            {
                revision = Math.Max(revision ?? 1, record.Revision);
            }
        }

        return revision;
    }

    /// <summary>Says where the removal of a shard's surplus replicas stands with its scrub.</summary>
    public static SurplusCheck GetSurplusCheck(IPlacementState state, Shard shard) =>
        shard.Surplus is { AcceptsLoss: true } ? SurplusCheck.Waived
        : !SurplusRule.NeedsScrub(state, shard) ? SurplusCheck.None
        : !SurplusRule.WasCompared(state, shard) || ExplainWaitingRemoval(state, shard)?.Code == MessageCode.RemovalAwaitsScrub ? SurplusCheck.Due
        : SurplusCheck.Done;

    /// <summary>Explains why a shard keeps its surplus replicas to protect vectors; null if it has none, or one may go.</summary>
    public static CodedMessage? ExplainWaitingRemoval(IPlacementState state, Shard shard) =>
        shard.Replicas.Length > shard.ReplicationFactor && shard.Move is null or { Kind: MoveKind.Trim }
        && state.GetReplicas(shard).MaxBy(RankForRemoval) is var replica
        && !CopyRule.MayReplace(state, shard, MoveKind.Trim, replica.WorkerId, target: null)
            ? CopyRule.ExplainWhyKept(state, shard, replica.WorkerId)
            : null;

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

    // After a removal, the next one wants a new scrub. Expiry alone does not, or a paused removal would always go first.
    private static long? FindRevisionForRemoval(IPlacementState state, Shard shard) =>
        GetSurplusCheck(state, shard) != SurplusCheck.Due || shard.Move is { Phase: MovePhase.Removing } ? null
        : SurplusRule.WasCompared(state, shard) && !shard.Scrub!.ComparedIds.All(shard.Replicas.Contains) ? shard.Scrub.ComparedRevision + 1
        : Math.Max(1, shard.Surplus?.Revision ?? 0);
}
