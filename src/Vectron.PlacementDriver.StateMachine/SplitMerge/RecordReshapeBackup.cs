using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.SplitMerge;

/// <summary>Records that a node has saved a backup, so that the reshapes in it may seal their origins.</summary>
/// <param name="NextShardId">The backup's next shard id. It knows every successor with a lower id.</param>
public sealed record RecordReshapeBackup(ulong NextShardId) : Command
{
    /// <summary>The lowest next shard id that a backup needs for all waiting reshapes; null if none waits.</summary>
    public static ulong? FindAwaitedId(IPlacementState state) => state.Freeze is not null
        ? null
        : state.Reshapes.Values.Where(reshape => reshape.AwaitsBackup == true)
            .Max(reshape => (ulong?)reshape.Successors[^1] + 1);

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => Level13.GuardedSplits;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        foreach (var reshape in draft.Reshapes.Values)
        {
            if (reshape.AwaitsBackup == true && reshape.Successors[^1] < NextShardId)
            {
                draft.Put(reshape with { AwaitsBackup = null });
            }
        }

        return CommandOutcome.Accepted();
    }
}
