using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Warns if there are exactly as many healthy workers as replicas per shard, which leaves none for a repair.</summary>
internal sealed class RepairHeadroomChecker : ClusterChecker
{
    public override CheckDefinition Definition => Checks.Room;

    public override IEnumerable<Violation> Check(HealthContext context)
    {
        var maxReplicationFactor = context.Snapshot.Collections.Values
            .Select(collection => collection.ReplicationFactor)
            .DefaultIfEmpty(0)
            .Max();
        if (maxReplicationFactor > 1 && context.HealthyStorageWorkerCount == maxReplicationFactor)
        {
            // A worker that has already failed may well have a spare for its repair.
            var hasFailure = context.Snapshot.Workers.Values.Any(worker => !worker.Healthy && !worker.Shards.IsEmpty);
            var risk = hasFailure ? "a further failure could not be repaired" : "no worker is left for a repair";
            yield return new Violation(
                Severity.Warning,
                $"{risk}, "
                    + InvariantText.Of($"because each shard needs {maxReplicationFactor} replicas ")
                    + InvariantText.Of($"and there are only {maxReplicationFactor} healthy workers"),
                context.Advice.PrependRemedy(context.Snapshot.Shards.Keys, "add at least one worker"))
            {
                Brief = risk,
            };
        }
    }
}
