namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

/// <summary>Checks that assignment lists show a higher epoch for a shard once its collection is deleted.</summary>
internal sealed class DeletedShardCheck : IContractCheck
{
    public string Name => "deleted-shard";

    public string Rule =>
        "A shard of a deleted collection may stay in assignment lists only with a higher epoch than before the deletion.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        foreach (var item in exchange.AssignedShards)
        {
            if (!cluster.DeletedShards.TryGetValue(item.ShardId, out var deletion))
            {
                continue;
            }

            var wasDeletedBeforeCall = deletion.SequenceNumber <= exchange.DeletionCountAtSend;
            var hasOldEpoch = item.Epoch <= deletion.EpochBeforeDeletion;
            if (wasDeletedBeforeCall && hasOldEpoch)
            {
                yield return $"shard {item.ShardId} of '{item.Collection}' is still listed at epoch {item.Epoch}";
            }
        }
    }
}
