using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Scenarios;

namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>
/// Compares the driver's answers with the actual shard groups. Every shard must have all its replicas live, in one
/// group and on usable workers, and the replicas must be spread evenly.
/// </summary>
internal sealed class ClusterCheck(SimulatedCluster cluster, IDriver driver)
{
    private const int MaxShownFaults = 5;

    /// <summary>Checks every collection.</summary>
    /// <param name="end">The required final state.</param>
    /// <param name="completed">Receives the result once the driver has answered.</param>
    public void Run(ScenarioEnd end, Action<ClusterCheckResult> completed) =>
        Run(end, [.. cluster.Collections], 0, new Tally(cluster), completed);

    private void Run(
        ScenarioEnd end, ImmutableArray<string> names, int next, Tally tally, Action<ClusterCheckResult> completed)
    {
        if (next == names.Length)
        {
            completed(tally.ToResult(end));
            return;
        }

        driver.Send(new GetCollectionStatusRequest { Name = names[next] }, answer =>
        {
            if (answer.Response is GetCollectionStatusResponse status)
            {
                CheckCollection(status, end, tally);
            }
            else
            {
                tally.Fault($"collection '{names[next]}' cannot be read: {answer.Status} {answer.Detail}");
            }

            Run(end, names, next + 1, tally, completed);
        });
    }

    private void CheckCollection(GetCollectionStatusResponse status, ScenarioEnd end, Tally tally)
    {
        var expectedReplicas = Math.Min(end.Replicas, tally.Usable);
        foreach (var shard in status.Shards)
        {
            tally.Count(shard.Replicas);
            if (FindProblem(shard, expectedReplicas, tally) is { } problem)
            {
                tally.Fault($"shard {shard.ShardId} of '{status.Name}' {problem}");
            }
        }
    }

    private string? FindProblem(ShardStatus shard, int expectedReplicas, Tally tally)
    {
        var listed = string.Join(", ", shard.Replicas.Order());
        if (shard.Replicas.Count != expectedReplicas)
        {
            return $"has replicas [{listed}], expected {expectedReplicas}";
        }

        if (shard.Replicas.FirstOrDefault(id => !tally.IsUsable(id)) is > 0 and var unusable)
        {
            return $"has a replica on worker {unusable}, which is not usable";
        }

        var members = string.Join(", ", cluster.Groups.View(shard.ShardId)?.Members.Keys ?? []);
        if (members != listed)
        {
            return $"has replicas [{listed}], but its group has members [{members}]";
        }

        return cluster.Groups.Health(shard.ShardId) is { Leader: not 0 } health && health.Live == expectedReplicas
            ? null
            : $"has {cluster.Groups.Health(shard.ShardId)?.Live ?? 0} of {expectedReplicas} replicas live, or has no leader";
    }

    private sealed class Tally
    {
        private readonly SortedDictionary<ulong, (WorkerProcess Process, int Replicas)> usable = [];
        private readonly SortedDictionary<int, int> replicas = [];
        private readonly SortedDictionary<ulong, int> workerNumbers = [];
        private readonly List<string> faults = [];
        private int faultCount;
        private int shards;

        public Tally(SimulatedCluster cluster)
        {
            foreach (var process in cluster.Processes.Where(process => process.Id != 0))
            {
                workerNumbers[process.Id] = process.Number;
                replicas[process.Number] = 0;
                if (process.IsUsable)
                {
                    usable[process.Id] = (process, 0);
                }
            }
        }

        public int Usable => usable.Count;

        public bool IsUsable(ulong id) => usable.ContainsKey(id);

        public void Count(IEnumerable<ulong> ids)
        {
            shards++;
            foreach (var id in ids)
            {
                if (workerNumbers.TryGetValue(id, out var number))
                {
                    replicas[number]++;
                }

                if (usable.TryGetValue(id, out var worker))
                {
                    usable[id] = (worker.Process, worker.Replicas + 1);
                }
            }
        }

        public void Fault(string description)
        {
            faultCount++;
            if (faults.Count < MaxShownFaults)
            {
                faults.Add(description);
            }
        }

        public ClusterCheckResult ToResult(ScenarioEnd end)
        {
            var (minReplicas, maxReplicas) = usable.Count == 0
                ? (0, 0)
                : (usable.Values.Min(worker => worker.Replicas), usable.Values.Max(worker => worker.Replicas));
            if (maxReplicas - minReplicas > end.Spread)
            {
                Fault(string.Create(
                    CultureInfo.InvariantCulture,
                    $"usable workers hold {minReplicas} to {maxReplicas} replicas, but the allowed difference is {end.Spread}"));
            }

            ImmutableArray<string> shown = faultCount > faults.Count
                ? [.. faults, $"and {faultCount - faults.Count} more"]
                : [.. faults];
            return new ClusterCheckResult(shown, replicas.ToImmutableSortedDictionary(), shards);
        }
    }
}
