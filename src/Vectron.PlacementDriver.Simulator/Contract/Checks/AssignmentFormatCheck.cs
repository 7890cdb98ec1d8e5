namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

/// <summary>Checks the JSON of the assignment list.</summary>
internal sealed class AssignmentFormatCheck : IContractCheck
{
    public string Name => "assignment-format";

    public string Rule =>
        "The assignment list is a JSON array whose elements have the fields and types that the contract specifies.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        if (exchange.Assignments is not { } list)
        {
            yield break;
        }

        foreach (var problem in list.Problems)
        {
            yield return problem;
        }

        foreach (var item in list.Items)
        {
            if (item.ShardId == 0 || item.Epoch == 0 || item.Dimension == 0)
            {
                yield return $"shard {item.ShardId} has epoch {item.Epoch} and dimension {item.Dimension}, "
                    + "but the shard id, epoch and dimension must all be at least 1";
            }
        }
    }
}
