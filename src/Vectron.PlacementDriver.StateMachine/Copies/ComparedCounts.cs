namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>What the leader has concluded from the counts of one shard's replicas.</summary>
/// <param name="ShardId">The shard.</param>
/// <param name="Epoch">Its epoch at that time. A later epoch may have other replicas.</param>
public sealed record ComparedCounts(ulong ShardId, ulong Epoch)
{
    /// <summary>The difference; null if the two replicas of the stored one have equal counts again.</summary>
    public CountDifference? Difference { get; init; }
}
