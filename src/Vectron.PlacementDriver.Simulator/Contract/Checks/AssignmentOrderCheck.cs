namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

/// <summary>Checks the order of the assignment list.</summary>
internal sealed class AssignmentOrderCheck : IContractCheck
{
    public string Name => "assignment-order";

    public string Rule => "The assignment list is ordered by shard id and has no duplicates.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        if (exchange.Assignments is not { } list)
        {
            yield break;
        }

        for (var i = 1; i < list.Items.Length; i++)
        {
            if (list.Items[i].ShardId <= list.Items[i - 1].ShardId)
            {
                yield return $"shard {list.Items[i].ShardId} follows shard {list.Items[i - 1].ShardId}";
            }
        }
    }
}
