using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Restoring;

/// <summary>
/// Records that one of a node's own backups is ahead of the state. The cluster then skips the backup's ids before it
/// creates the next shard. Has no effect if it knows of those ids, so every node may propose it, and repeatedly.
/// </summary>
/// <param name="NodeId">The node that has the backup.</param>
/// <param name="NextWorkerId">The backup's next worker id.</param>
/// <param name="NextShardId">The backup's next shard id.</param>
internal sealed record RecordNewerBackup(ulong NodeId, ulong NextWorkerId, ulong NextShardId) : Command
{
    private NewerBackupIds Ids => new(NextWorkerId, NextShardId);

    /// <inheritdoc/>
    public override string? Validate()
    {
        // With higher ids, the margin of the skip might not fit into 32 bits.
        var highestId = Math.Max(NextWorkerId, NextShardId);
        return highestId > UnknownValues.MaxPlausibleId
            ? InvariantText.Of($"the backup's next id {highestId} must be at most {UnknownValues.MaxPlausibleId}")
            : null;
    }

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => Level12.DistinctShardIds;

    /// <summary>Whether the state would accept the command, and change.</summary>
    public bool IsNewsTo(PlacementSnapshot state) => Validate() is null
        && CheckFeatureLevel(state) is null
        && !Ids.AreCoveredBy(state.NextShardId, state.NewerBackupIds);

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        var recorded = draft.NewerBackupIds;
        if (Ids.AreCoveredBy(draft.NextShardId, recorded))
        {
            return CommandOutcome.Accepted();
        }

        draft.SetNewerBackupIds(new NewerBackupIds(
            Math.Max(NextWorkerId, recorded?.NextWorkerId ?? 0), Math.Max(NextShardId, recorded?.NextShardId ?? 0)));
        draft.AddHistoryEntry(HistorySubject.Cluster, MessageCode.OwnBackupAhead.With(NodeId, NextShardId));
        return CommandOutcome.Accepted();
    }
}
