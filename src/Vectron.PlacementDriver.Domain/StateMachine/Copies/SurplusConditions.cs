using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>
/// Writes <see cref="Shard.Surplus"/>: the conditions under which <see cref="SurplusRule"/> lets a surplus replica
/// leave. Either a new scrub has compared the copies, or an operator accepts a loss, which waives the scrub.
/// </summary>
internal static class SurplusConditions
{
    /// <summary>Returns the shard with its earlier scrubs no longer counting. A waiver stays in place.</summary>
    public static Shard RequireNewScrub(PlacementDraft draft, Shard shard) =>
        RequireNewScrubOrAcceptLoss(draft, shard, acceptsLoss: shard.Surplus is { AcceptsLoss: true });

    /// <summary>
    /// Returns the shard with new conditions: earlier scrubs no longer count, and <paramref name="acceptsLoss"/> says
    /// whether the scrub is waived. A shard that has no replica to remove stores no conditions.
    /// </summary>
    public static Shard RequireNewScrubOrAcceptLoss(PlacementDraft draft, Shard shard, bool acceptsLoss)
    {
        if (draft.FeatureLevel < FeatureLevels.CopyReasons || shard.Replicas.Length <= shard.ReplicationFactor)
        {
            return shard.Surplus is null ? shard : shard with { Surplus = null };
        }

        // Every scrub so far began before the next revision.
        var scrubsCountFromRevision = draft.NextRevision;
        return shard with { Surplus = new Surplus(scrubsCountFromRevision, acceptsLoss) };
    }
}
