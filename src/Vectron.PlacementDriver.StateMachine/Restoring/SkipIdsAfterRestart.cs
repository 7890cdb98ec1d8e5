using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Restoring;

/// <summary>
/// Makes the later commands of the same log entry skip shard ids before they give out the next one. After a restart of
/// all nodes, the leader puts it in front of every entry that may create shards, until the counter has moved.
/// </summary>
/// <remarks>It changes no state by itself, so workers can still freeze the cluster if no shard is created.</remarks>
/// <param name="NextShardId">
/// The next shard id since the restart. Only this id is skipped, so entries that are in flight together skip once.
/// </param>
public sealed record SkipIdsAfterRestart(ulong NextShardId) : Command
{
    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => Level13.RestartIdSkips;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        // The choice of a cluster's first shard id depends on the clock anyway.
        if (draft.FeatureLevel >= Level13.RestartIdSkips && LostShards.Of(draft).HasHadShard)
        {
            draft.ShardIdAtRestart = NextShardId;
        }

        return CommandOutcome.Accepted();
    }
}
