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
    /// such a comparison has been recorded.
    /// </summary>
    public static long? FindWantedRevision(IPlacementState state, Shard shard)
    {
        long? revision = SurplusRule.NeedsScrub(state, shard) && !SurplusRule.HasFreshScrub(state, shard) ? Math.Max(1, shard.Surplus?.Revision ?? 0) : null;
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
}
