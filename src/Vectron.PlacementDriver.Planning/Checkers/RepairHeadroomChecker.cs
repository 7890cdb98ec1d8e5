using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Pools;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Warns if a pool has as many healthy workers as replicas per shard, so none is left for a repair.</summary>
internal sealed class RepairHeadroomChecker : ClusterChecker
{
    public override CheckDefinition Definition => Checks.Room;

    public override IEnumerable<Violation> Check(HealthContext context) =>
        context.Pools.Select(pool => Check(context, pool)).OfType<Violation>();

    private static Violation? Check(HealthContext context, Pool pool)
    {
        var factor = pool.Collections.Select(collection => collection.ReplicationFactor).DefaultIfEmpty(0).Max();
        if (factor <= 1 || pool.HealthyCount != factor)
        {
            return null;
        }

        // A worker that has already failed may well have a spare for its repair.
        var hasFailure = pool.Workers.Any(worker => !worker.Healthy && !worker.Shards.IsEmpty);
        var place = context.Pools.Length == 1 ? "" : $" in {context.Describe(pool)}";
        var risk = (hasFailure ? "a further failure could not be repaired" : "no worker is left for a repair") + place;
        var advice = pool.IsDefault
            ? "add at least one worker"
            : "add at least one worker with " + ShellCommand.Template($"pools add {pool.Name} WORKER");
        return new Violation(
            Severity.Warning,
            $"{risk}, "
                + InvariantText.Of($"because each shard needs {factor} replicas ")
                + InvariantText.Of($"and there are only {factor} healthy workers"),
            context.Advice.PrependRemedy(pool.ShardIds.Order(), advice))
        {
            Brief = risk,
        };
    }
}
