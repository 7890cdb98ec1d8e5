using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Protocol.V1;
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
    public void Run(ScenarioEndState expected, Action<ClusterCheckResult> onCompleted) =>
        Run(expected, [.. cluster.Collections], 0, new Tally(cluster), onCompleted);

    // Checks the collection at the index. The driver answers through a callback, which continues with the next index.
    private void Run(
        ScenarioEndState expected, ImmutableArray<string> names, int index, Tally tally, Action<ClusterCheckResult> onCompleted)
    {
        if (index == names.Length)
        {
            onCompleted(tally.ToResult(expected));
            return;
        }

        driver.Send(new GetCollectionStatusRequest { Name = names[index] }, result =>
        {
            if (result.Response is GetCollectionStatusResponse status)
            {
                CheckCollection(status, expected, tally);
            }
            else
            {
                tally.AddProblem($"collection '{names[index]}' cannot be read: {result.Status} {result.Detail}");
            }

            Run(expected, names, index + 1, tally, onCompleted);
        });
    }

    private void CheckCollection(GetCollectionStatusResponse status, ScenarioEndState expected, Tally tally)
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

        // Worker ids start at 1, so 0 means that every replica is on a usable worker.
        var unusable = shard.Replicas.FirstOrDefault(id => !tally.IsUsable(id));
        if (unusable != 0)
        {
            return $"has a replica on worker {unusable}, which is not usable";
        }

        var members = string.Join(", ", cluster.Groups.GetView(shard.ShardId)?.Members.Keys ?? []);
        if (members != listedReplicas)
        {
            return $"has replicas [{listedReplicas}], but its group has members [{members}]";
        }

        var health = cluster.Groups.GetHealth(shard.ShardId).GetValueOrDefault();
        if (health.Leader == 0 || health.LiveCount != expectedReplicas)
        {
            return $"has {health.LiveCount} of {expectedReplicas} replicas live, or has no leader";
        }

        return null;
    }

    private sealed class Tally
    {
        private readonly SortedDictionary<ulong, (WorkerProcess Process, int Replicas)> usableWorkers = [];
        private readonly SortedDictionary<int, int> replicaCountsByWorker = [];
        private readonly SortedDictionary<ulong, int> workerNumbers = [];
        private readonly List<string> problems = [];
        private int problemCount;
        private int shardCount;

        public Tally(SimulatedCluster cluster)
        {
            // A process with id 0 has never registered.
            foreach (var process in cluster.Processes.Where(process => process.Id != 0))
            {
                workerNumbers[process.Id] = process.Number;
                replicaCountsByWorker[process.Number] = 0;
                if (process.IsUsable)
                {
                    usableWorkers[process.Id] = (process, 0);
                }
            }
        }

        public int UsableWorkerCount => usableWorkers.Count;

        public bool IsUsable(ulong id) => usableWorkers.ContainsKey(id);

        public void AddShard(IEnumerable<ulong> workerIds)
        {
            shardCount++;
            foreach (var id in workerIds)
            {
                if (workerNumbers.TryGetValue(id, out var number))
                {
                    replicaCountsByWorker[number]++;
                }

                if (usableWorkers.TryGetValue(id, out var worker))
                {
                    usableWorkers[id] = (worker.Process, worker.Replicas + 1);
                }
            }
        }

        public void AddProblem(string description)
        {
            problemCount++;
            if (problems.Count < MaxShownProblems)
            {
                problems.Add(description);
            }
        }

        public ClusterCheckResult ToResult(ScenarioEndState expected)
        {
            var (minReplicas, maxReplicas) = usableWorkers.Count == 0
                ? (0, 0)
                : (usableWorkers.Values.Min(worker => worker.Replicas), usableWorkers.Values.Max(worker => worker.Replicas));
            if (maxReplicas - minReplicas > expected.Spread)
            {
                AddProblem(string.Create(
                    CultureInfo.InvariantCulture,
                    $"usable workers hold {minReplicas} to {maxReplicas} replicas, but the allowed difference is {expected.Spread}"));
            }

            ImmutableArray<string> shown = problemCount > problems.Count
                ? [.. problems, $"and {problemCount - problems.Count} more"]
                : [.. problems];
            return new ClusterCheckResult(shown, replicaCountsByWorker.ToImmutableSortedDictionary(), shardCount);
        }
    }
}
