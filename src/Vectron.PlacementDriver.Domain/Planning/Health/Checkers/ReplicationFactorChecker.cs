using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports a cluster with fewer healthy workers than the replication factor.</summary>
internal sealed class ReplicationFactorChecker : ClusterChecker
{
    public override string Name => "replication-factor";

    public override IEnumerable<Violation> Check(HealthContext context)
    {
        var maxReplicationFactor = context.Snapshot.Collections.Values.Select(collection => collection.ReplicationFactor)
            .Append(context.Snapshot.Settings.ReplicationFactor).Max();
        if (context.HealthyStorageWorkerCount < maxReplicationFactor)
        {
            yield return new Violation(
                Severity.Error,
                $"shards should have {Plural.Of(maxReplicationFactor, "replica")}, but the cluster has {Plural.Of(context.HealthyStorageWorkerCount, "healthy worker")} that can hold replicas",
                "start more workers, or lower replication_factor for new collections");
        }
    }
}
