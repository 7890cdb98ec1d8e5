using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Restoring;

/// <summary>
/// Records that a worker is listed in the backup of an earlier cluster that had shards. Has no effect once this cluster
/// has given out or skipped a shard id, so it does no harm if it arrives late.
/// </summary>
/// <param name="NodeId">The node that has the backup.</param>
/// <param name="RaftAddress">The worker's Raft address.</param>
/// <param name="HighestWorkerId">The highest worker id that the earlier cluster has used.</param>
/// <param name="HighestShardId">The highest shard id that the earlier cluster has used.</param>
internal sealed record RecordOldBackup(ulong NodeId, string RaftAddress, ulong HighestWorkerId, ulong HighestShardId)
    : Command
{
    /// <inheritdoc/>
    public override string? Validate() => TextRule.ValidateRequired("raft_address", RaftAddress);

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => Level9.LostStates;

    /// <inheritdoc/>
    public override int EstimateBytes()
    {
        const int BytesPerCharacter = 3;
        return base.EstimateBytes() + (BytesPerCharacter * RaftAddress.Length);
    }

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        LostStateEvidence.RecordBackup(draft, this);
        return CommandOutcome.Accepted();
    }
}
