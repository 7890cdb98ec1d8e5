using Vectron.PlacementDriver.Domain.Validation;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Warns of a cluster with exactly as many healthy workers as replicas per shard.</summary>
internal sealed class RoomChecker : ClusterChecker
{
    public override string Name => "room";

    public override IEnumerable<Violation> Check(HealthContext context)
    {
        var wanted = context.Snapshot.Collections.Values.Select(collection => collection.ReplicationFactor).DefaultIfEmpty().Max();
        if (wanted > 1 && context.HealthyStorageWorkers == wanted)
        {
            yield return new Violation(
                Severity.Warning,
                Sentence.Of($"each shard needs {wanted} replicas and there are only {wanted} healthy workers, so no worker is left for a repair"),
                "add at least one worker");
        }
    }
}
