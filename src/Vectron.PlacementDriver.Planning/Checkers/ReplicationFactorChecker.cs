using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Restoring;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports a cluster with fewer healthy workers than the replication factor.</summary>
internal sealed class ReplicationFactorChecker : ClusterChecker
{
    public override CheckDefinition Definition => Checks.ReplicationFactor;

    public override IEnumerable<Violation> Check(HealthContext context)
    {
        var snapshot = context.Snapshot;
        var healthyWorkerCount = context.HealthyStorageWorkerCount;
        var maxReplicationFactor = snapshot.Collections.Values
            .Select(collection => collection.ReplicationFactor)
            .Append(snapshot.Settings.ReplicationFactor)
            .Max();
        if (LostState.IsEvident(snapshot))
        {
            yield return new Violation(
                Severity.Error,
                $"no worker is registered: {LostState.Problem}",
                $"{LostState.Advice}. If the workers are meant for another cluster, correct their driver addresses");
        }
        else if (healthyWorkerCount < maxReplicationFactor)
        {
            yield return new Violation(
                Severity.Error,
                $"shards should have {Plural.Of(maxReplicationFactor, "replica")}, "
                    + $"but the cluster has {Plural.Of(healthyWorkerCount, "healthy worker")} that can hold replicas",
                GetAdvice(snapshot, context.Advice, healthyWorkerCount));
        }
    }

    private static AdviceText GetAdvice(PlacementSnapshot snapshot, ReplicaAdvice adviser, int healthyWorkerCount)
    {
        if (snapshot.Workers.Count == 0)
        {
            return ReplicaAdvice.FirstWorkers;
        }

        // A lower replication factor is not advised during an outage, because lowering it deletes copies for good.
        var isOutage = healthyWorkerCount == 0 || snapshot.Workers.Values.Any(IsMissingWithReplicas);
        if (isOutage)
        {
            return adviser.WouldNewReplicasBeComplete(snapshot.Shards.Keys)
                ? "bring the missing workers back, or start more"
                : "bring the missing workers back";
        }

        // Basic workers should use a single replica, because they crash when they must send a snapshot to another.
        if (adviser.IsAnyBlockedByBasicWorker(snapshot.Shards.Keys))
        {
            var loweringToOne = AdviseLowering(snapshot, healthyWorkerCount, suggestedFactor: 1);
            return loweringToOne + $"; {ReplicaAdvice.SeeBasicManual}";
        }

        // An even factor survives no more failures than the odd factor below it.
        var oddFactor = int.IsOddInteger(healthyWorkerCount) ? healthyWorkerCount : healthyWorkerCount - 1;
        var lowering = AdviseLowering(snapshot, healthyWorkerCount, oddFactor);
        return adviser.AppendObstacle(snapshot.Shards.Keys, "start more workers, or " + lowering);
    }

    private static bool IsMissingWithReplicas(Worker worker) =>
        worker is { Healthy: false, IsRetired: false, Shards.IsEmpty: false };

    // Lists the commands that lower every replication factor which exceeds the number of healthy workers.
    private static AdviceText AdviseLowering(PlacementSnapshot snapshot, int healthyWorkerCount, int suggestedFactor)
    {
        var steps = new List<AdviceText>();
        if (snapshot.Settings.ReplicationFactor > healthyWorkerCount)
        {
            var command = ShellCommand.Of("settings set", InvariantText.Of($"replication_factor={suggestedFactor}"));
            steps.Add(command + " for new collections");
        }

        // The setting applies only to new collections, so existing collections need their own command.
        var collections = snapshot.Collections.Values
            .Where(collection => collection.ReplicationFactor > healthyWorkerCount)
            .ToArray();
        if (collections.Length > 0)
        {
            var command = InvariantText.Of(
                $"'vectron-pd placement set COLLECTION --replication-factor {suggestedFactor}'");
            var others = collections.Length == 1 ? "" : $" and {Plural.Of(collections.Length - 1, "other")}";
            steps.Add($"{command} for {QuotedText.Whole(collections[0].Name)}{others}");
        }

        return "run " + AdviceText.Join(", and ", steps);
    }
}
