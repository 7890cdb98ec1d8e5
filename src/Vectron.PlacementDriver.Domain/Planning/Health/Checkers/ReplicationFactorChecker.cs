using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports a cluster with fewer healthy workers than the replication factor.</summary>
internal sealed class ReplicationFactorChecker : ClusterChecker
{
    public override string Name => "replication-factor";

    public override IEnumerable<Violation> Check(HealthContext context)
    {
        var (snapshot, workerCount) = (context.Snapshot, context.HealthyStorageWorkerCount);
        var maxReplicationFactor = snapshot.Collections.Values.Select(collection => collection.ReplicationFactor).Append(snapshot.Settings.ReplicationFactor).Max();
        if (LostState.IsEvident(snapshot))
        {
            yield return new Violation(
                Severity.Error,
                $"no worker is registered: {LostState.Problem}",
                $"{LostState.Advice}; if they are meant for another cluster, correct their driver addresses");
        }
        else if (workerCount < maxReplicationFactor)
        {
            yield return new Violation(
                Severity.Error,
                $"shards should have {Plural.Of(maxReplicationFactor, "replica")}, but the cluster has {Plural.Of(workerCount, "healthy worker")} that can hold replicas",
                GetAdvice(snapshot, context.Advice, workerCount));
        }
    }

    // A lower replication factor is not advised during an outage, because lowering it deletes copies for good. The
    // setting replication_factor applies only to new collections, so existing collections need their own command.
    private static string GetAdvice(PlacementSnapshot snapshot, ReplicaAdvice advice, int workerCount)
    {
        if (snapshot.Workers.Count == 0)
        {
            return ReplicaAdvice.FirstWorkers;
        }

        if (workerCount == 0 || snapshot.Workers.Values.Any(worker => worker is { Healthy: false, IsRetired: false, Shards.IsEmpty: false }))
        {
            // More workers help only if nothing keeps the shards from getting complete new replicas.
            return advice.FindLimit(snapshot.Shards.Keys) is null
                ? "bring the missing workers back, or start more"
                : "bring the missing workers back";
        }

        // The advised factor is odd, because an even factor survives no more failures than the odd factor below it.
        var isBasic = advice.IsBasic(snapshot.Shards.Keys);
        var largestOddCount = int.IsOddInteger(workerCount) ? workerCount : workerCount - 1;

        // Basic workers should use a single replica, because they crash when they must send a snapshot to another.
        var oddFactor = isBasic ? 1 : largestOddCount;
        var steps = new List<string>();
        if (snapshot.Settings.ReplicationFactor > workerCount)
        {
            steps.Add(InvariantText.Of($"'vectron-pd settings set replication_factor={oddFactor}' for new collections"));
        }

        var collections = snapshot.Collections.Values.Where(each => each.ReplicationFactor > workerCount).ToArray();
        if (collections is [var first, ..])
        {
            steps.Add(InvariantText.Of($"'vectron-pd placement set COLLECTION --replication-factor {oddFactor}' for {QuotedText.Of(first.Name)}")
                + (collections.Length == 1 ? "" : $" and {Plural.Of(collections.Length - 1, "other")}"));
        }

        var lowering = $"run {string.Join(", and ", steps)}";
        return isBasic
            ? $"{lowering}; {ReplicaAdvice.BasicManual}"
            : advice.ForNewReplicas(snapshot.Shards.Keys, $"start more workers, or {lowering}");
    }
}
