using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Pools;
using Vectron.PlacementDriver.Planning.Restoring;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports a pool with fewer healthy workers than the replication factor.</summary>
internal sealed class ReplicationFactorChecker : ClusterChecker
{
    public override CheckDefinition Definition => Checks.ReplicationFactor;

    public override IEnumerable<Violation> Check(HealthContext context)
    {
        if (!LostState.IsEvident(context.Snapshot))
        {
            return context.Pools.Select(pool => Check(context, pool)).OfType<Violation>();
        }

        return
        [
            new Violation(
                Severity.Error,
                $"no worker is registered: {LostState.Problem}",
                LostState.Advice + ". If the workers are meant for another cluster, correct their driver addresses"),
        ];
    }

    private static Violation? Check(HealthContext context, Pool pool)
    {
        // New collections go to the default pool.
        var factor = pool.Collections
            .Select(collection => collection.ReplicationFactor)
            .Append(pool.IsDefault ? context.Snapshot.Settings.ReplicationFactor : 0)
            .Max();
        return pool.HealthyCount >= factor ? null : new Violation(
            Severity.Error,
            $"shards should have {Plural.Of(factor, "replica")}, but {context.Describe(pool)} has "
                + $"{Plural.Of(pool.HealthyCount, "healthy worker")} that can hold replicas",
            GetAdvice(context.Snapshot, context.Advice, pool));
    }

    private static AdviceText GetAdvice(PlacementSnapshot snapshot, ReplicaAdvice adviser, Pool pool)
    {
        if (snapshot.Workers.Count == 0)
        {
            return ReplicaAdvice.FirstWorkers;
        }

        // A lower replication factor is not advised during an outage, because lowering it deletes copies for good.
        var isMissingWorkers = pool.Workers.Any(IsMissingWithReplicas);
        if (!isMissingWorkers && !pool.IsDefault)
        {
            return "add workers with " + ShellCommand.Template($"pools add {pool.Name} WORKER")
                + ", or move its collections with " + ShellCommand.Template("placement set COLLECTION --pool POOL");
        }

        if (pool.Workers.Count == 0 && !snapshot.PoolMembers.IsEmpty)
        {
            return "start more workers, or give some back with " + ShellCommand.Template("pools remove WORKER");
        }

        var healthyWorkerCount = pool.HealthyCount;
        ulong[] shardIds = [.. pool.ShardIds.Order()];
        if (isMissingWorkers || healthyWorkerCount == 0)
        {
            return adviser.WouldNewReplicasBeComplete(shardIds)
                ? "bring the missing workers back, or start more"
                : "bring the missing workers back";
        }

        // Basic workers should use a single replica, because they crash when they must send a snapshot to another.
        if (adviser.IsAnyBlockedByBasicWorker(shardIds))
        {
            var loweringToOne = AdviseLowering(snapshot, pool, suggestedFactor: 1);
            return loweringToOne + $"; {ReplicaAdvice.SeeBasicManual}";
        }

        // An even factor survives no more failures than the odd factor below it.
        var oddFactor = int.IsOddInteger(healthyWorkerCount) ? healthyWorkerCount : healthyWorkerCount - 1;
        var lowering = AdviseLowering(snapshot, pool, oddFactor);
        return adviser.AppendObstacle(shardIds, "start more workers, or " + lowering);
    }

    private static bool IsMissingWithReplicas(Worker worker) =>
        worker is { Healthy: false, IsRetired: false, Shards.IsEmpty: false };

    // Lists the commands that lower every replication factor which exceeds the number of healthy workers.
    private static AdviceText AdviseLowering(PlacementSnapshot snapshot, Pool pool, int suggestedFactor)
    {
        var healthyWorkerCount = pool.HealthyCount;
        var steps = new List<AdviceText>();
        if (snapshot.Settings.ReplicationFactor > healthyWorkerCount)
        {
            var command = ShellCommand.Of("settings set", InvariantText.Of($"replication_factor={suggestedFactor}"));
            steps.Add(command + " for new collections");
        }

        // The setting applies only to new collections, so existing collections need their own command.
        var collections = pool.Collections
            .Where(collection => collection.ReplicationFactor > healthyWorkerCount)
            .ToArray();
        if (collections.Length > 0)
        {
            var command = ShellCommand.Template(
                InvariantText.Of($"placement set COLLECTION --replication-factor {suggestedFactor}"));
            var others = collections.Length == 1 ? "" : $" and {Plural.Of(collections.Length - 1, "other")}";
            steps.Add(command + $" for {QuotedText.Whole(collections[0].Name)}{others}");
        }

        return "run " + AdviceText.Join(", and ", steps);
    }
}
