using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Legacy;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Upgrades;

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
            var formerLevel = draft.FeatureLevel;
            RaiseLevelAndConvertState(draft);
            Level12Upgrade.Convert(draft, formerLevel);
            if (formerLevel < Level12.CheckedSearchCopies)
            {
                SearchOnlyChecks.ForgetAll(draft);
            }

            if (formerLevel < Level14.EmptySearchCopies && Level >= Level14.EmptySearchCopies)
            {
                SearchCopies.ForgetCopiesOfSuccessors(draft);
            }

            draft.AddHistoryEntry(HistorySubject.Cluster, MessageCode.FeatureLevelRaised.With(Level));
        }

        return CommandOutcome.Accepted((ulong)draft.FeatureLevel);
    }

    // Levels 4 and 5 need the stored state to be converted, and one command may pass both. A conversion applies the
    // rules of the draft's level, so it matters whether it comes before or after a raise.
    private void RaiseLevelAndConvertState(PlacementDraft draft)
    {
        if (draft.FeatureLevel < Level4.ProvenRemovals && Level >= Level4.ProvenRemovals)
        {
            Level3Copies.ReviewSearchCopies(draft);
            draft.RaiseFeatureLevel(Level4.ProvenRemovals);
            Level3Copies.ConvertToLevel4(draft);
        }

        if (draft.FeatureLevel < Level5.CopyReasons && Level >= Level5.CopyReasons)
        {
            Level4Upgrade.ConvertToReasons(draft); // Converts the copies from level 4 to level 5.
            draft.RaiseFeatureLevel(Level);
            ShardRetirement.HandleUpgrade(draft);
        }
        else
        {
            draft.RaiseFeatureLevel(Level);
        }
    }
}
