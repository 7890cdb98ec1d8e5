using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Legacy;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Validation;

namespace Vectron.PlacementDriver.Domain.Upgrades;

/// <summary>
/// Raises the cluster's feature level once the leader has found that every member supports it. The level never goes
/// down. The outcome is the resulting level. Changes nothing if the cluster is already at that level.
/// </summary>
/// <param name="Level">The new level, from <see cref="FeatureLevels.First"/> + 1 to
/// <see cref="FeatureLevels.Newest"/>.</param>
public sealed record RaiseFeatureLevel(int Level) : Command
{
    /// <inheritdoc/>
    /// <remarks>Unlike other commands, this one is accepted before the cluster has reached that level.</remarks>
    public override int GetRequiredFeatureLevel() => Level;

    /// <inheritdoc/>
    public override string? Validate() => Level is > FeatureLevels.First and <= FeatureLevels.Newest
        ? null
        : InvariantText.Of($"feature level {Level} must be from {FeatureLevels.First + 1} to {FeatureLevels.Newest}");

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (Level > draft.FeatureLevel)
        {
            RaiseLevelAndConvertState(draft);
            draft.AddHistoryEntry(HistorySubject.Cluster, MessageCode.FeatureLevelRaised.With(Level));
        }

        return CommandOutcome.Accepted((ulong)draft.FeatureLevel);
    }

    // Some levels need the stored state to be converted. The command may pass several such levels at once.
    // A conversion follows the rules of the draft's current level, so the level is raised in steps between them.
    private void RaiseLevelAndConvertState(PlacementDraft draft)
    {
        var previousLevel = draft.FeatureLevel;
        bool IsNewlyReached(int level) => previousLevel < level && level <= Level;

        if (IsNewlyReached(FeatureLevels.SearchCopies))
        {
            // To level 4. This conversion runs at the previous level.
            SearchCopies.HandleUpgrade(draft);
        }

        if (IsNewlyReached(FeatureLevels.ProvenRemovals))
        {
            // To level 4. This conversion updates the copies of level 3, and needs the draft at level 4 already.
            draft.RaiseFeatureLevel(FeatureLevels.ProvenRemovals);
            Level3Copies.HandleUpgrade(draft);
        }

        if (IsNewlyReached(FeatureLevels.CopyReasons))
        {
            // To level 5. This conversion reads the copies by the rules of level 4, so it must precede the final raise.
            Level4Upgrade.ConvertToReasons(draft);
        }

        draft.RaiseFeatureLevel(Level);
        if (IsNewlyReached(FeatureLevels.PromptDeletion))
        {
            // To level 5. This conversion applies the new level's rules, so it must follow the raise.
            ShardRetirement.HandleUpgrade(draft);
        }
    }
}
