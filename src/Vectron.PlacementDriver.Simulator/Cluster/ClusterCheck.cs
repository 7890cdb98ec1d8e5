using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Groups;
using Vectron.PlacementDriver.Simulator.Scenarios;

namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>
/// Compares the placement that the driver reports with the actual shard groups. All replicas of a shard must be live,
/// belong to the shard's Raft group and be on usable workers. Replicas must also be spread evenly across the workers.
/// </summary>
internal sealed class ClusterCheck(SimulatedCluster cluster, IDriver driver)
{
    private const int MaxShownProblems = 5;

    /// <summary>Checks every collection.</summary>
    /// <param name="expected">The required final state.</param>
    /// <param name="onCompleted">Receives the result once the driver has answered.</param>
    public void Run(ScenarioEndState expected, Action<ClusterCheckResult> onCompleted)
    {
        var remainingCollections = new Queue<string>(cluster.Collections);
        CheckNextCollection(remainingCollections, expected, new Tally(cluster), onCompleted);
    }

    private void CheckNextCollection(
        Queue<string> remaining, ScenarioEndState expected, Tally tally, Action<ClusterCheckResult> onCompleted)
    {
        if (!remaining.TryDequeue(out var name))
        {
            CheckSpread(expected, tally);
            onCompleted(tally.ToResult());
            return;
        }

        driver.Send(new GetCollectionStatusRequest { Name = name }, result =>
        {
            if (result.Response is GetCollectionStatusResponse status)
            {
                CheckShards(status, expected, tally);
            }
            else
            {
                tally.AddProblem($"collection '{name}' cannot be read: {result.Status} {result.Detail}");
            }

            CheckNextCollection(remaining, expected, tally, onCompleted);
        });
    }

    private static void CheckSpread(ScenarioEndState expected, Tally tally)
    {
        var replicaCounts = tally.ReplicaCountsOfUsableWorkers.DefaultIfEmpty(0).ToArray();
        var fewest = replicaCounts.Min();
        var most = replicaCounts.Max();
        if (most - fewest > expected.Spread)
        {
            tally.AddProblem(string.Create(
                CultureInfo.InvariantCulture,
                $"usable workers hold {fewest} to {most} replicas, but the allowed difference is {expected.Spread}"));
        }
    }

    private void CheckShards(GetCollectionStatusResponse status, ScenarioEndState expected, Tally tally)
    {
        var expectedReplicas = Math.Min(expected.Replicas, tally.UsableWorkerCount);
        foreach (var shard in status.Shards)
        {
            tally.AddShard(shard.Replicas);
            if (FindProblem(shard, expectedReplicas, tally) is { } problem)
            {
                tally.AddProblem($"shard {shard.ShardId} of '{status.Name}' {problem}");
            }
        }
    }

    private string? FindProblem(ShardStatus shard, int expectedReplicas, Tally tally)
    {
        var listedReplicas = string.Join(", ", shard.Replicas.Order());
        if (shard.Replicas.Count != expectedReplicas)
        {
            return $"has replicas [{listedReplicas}], but the expected count is {expectedReplicas}";
        }

        var unusableId = shard.Replicas.FirstOrDefault(id => !tally.IsUsable(id));
        var hasUnusableWorker = unusableId != 0;
        if (hasUnusableWorker)
        {
            return $"has a replica on worker {unusableId}, which is not usable";
        }

        var memberIds = cluster.Groups.GetView(shard.ShardId)?.Members.Keys ?? [];
        var members = string.Join(", ", memberIds.Select(NodeIds.GetWorkerId).Order());
        if (members != listedReplicas)
        {
            return $"has replicas [{listedReplicas}], but its group has members [{members}]";
        }

        var health = cluster.Groups.GetHealth(shard.ShardId).GetValueOrDefault();
        var hasLeader = health.Leader != 0;
        if (!hasLeader || health.LiveCount != expectedReplicas)
        {
            return $"has {health.LiveCount} of {expectedReplicas} replicas live, or has no leader";
        }

        var damagedId = cluster.Groups.WasDamaged(shard.ShardId)
            ? shard.Replicas.FirstOrDefault(id => cluster.Groups.HasMissedWrites(shard.ShardId, id))
            : 0;
        return damagedId == 0 ? null : $"still has a damaged copy on worker {damagedId}";
    }

    // Counts replicas and problems. A worker has an id from the driver, and a number in the scenario.
    private sealed class Tally
    {
        private readonly SortedDictionary<ulong, int> replicaCountsByUsableId = [];
        private readonly SortedDictionary<int, int> replicaCountsByNumber = [];
        private readonly SortedDictionary<ulong, int> workerNumbersById = [];
        private readonly List<string> shownProblems = [];
        private int problemCount;
        private int shardCount;

        public Tally(SimulatedCluster cluster)
        {
            var registeredProcesses = cluster.Processes.Where(process => process.Id != 0);
            foreach (var process in registeredProcesses)
            {
                workerNumbersById[process.Id] = process.Number;
                replicaCountsByNumber[process.Number] = 0;
                if (process.IsUsable)
                {
                    replicaCountsByUsableId[process.Id] = 0;
                }
            }
        }

        public int UsableWorkerCount => replicaCountsByUsableId.Count;

        public IEnumerable<int> ReplicaCountsOfUsableWorkers => replicaCountsByUsableId.Values;

        public bool IsUsable(ulong id) => replicaCountsByUsableId.ContainsKey(id);

        public void AddShard(IEnumerable<ulong> workerIds)
        {
            shardCount++;
            foreach (var id in workerIds)
            {
                if (workerNumbersById.TryGetValue(id, out var number))
                {
                    replicaCountsByNumber[number]++;
                }

                if (replicaCountsByUsableId.TryGetValue(id, out var replicaCount))
                {
                    replicaCountsByUsableId[id] = replicaCount + 1;
                }
            }
        }

        public void AddProblem(string description)
        {
            problemCount++;
            if (shownProblems.Count < MaxShownProblems)
            {
                shownProblems.Add(description);
            }
        }

        public ClusterCheckResult ToResult()
        {
            var lines = shownProblems.ToImmutableArray();
            var omittedCount = problemCount - shownProblems.Count;
            if (omittedCount > 0)
            {
                lines = lines.Add($"and {omittedCount} more");
            }

            return new ClusterCheckResult(lines, replicaCountsByNumber.ToImmutableSortedDictionary(), shardCount);
        }
    }
}
