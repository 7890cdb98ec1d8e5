using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>Knows which workers share a host, judging by their raft addresses. Names are not resolved.</summary>
internal sealed class WorkerHosts
{
    // Workers that have a host to themselves are left out. So are all workers if there is only one host.
    private readonly IdDictionary<string> sharedHostByWorker;

    public WorkerHosts(PlacementSnapshot snapshot)
    {
        var hosts = snapshot.Workers.Values
            .Where(worker => worker is { IsRetired: false, IsSearchOnly: false })
            .GroupBy(GetHost, StringComparer.Ordinal)
            .ToArray();
        Count = hosts.Count(host => host.Any(worker => !worker.IsDraining));
        var sharing = hosts
            .Where(host => Count > 1 && host.Count() > 1)
            .SelectMany(host => host.Select(worker => KeyValuePair.Create(worker.Id, host.Key)));
        sharedHostByWorker = new IdDictionary<string>().SetItems(sharing);
    }

    /// <summary>The number of hosts whose workers can hold replicas, and are not all being drained.</summary>
    public int Count { get; }

    /// <summary>Finds a host with several replicas of a shard, without which the shard has no majority.</summary>
    public string? FindCriticalHost(Shard shard)
    {
        foreach (var workerId in shard.Replicas)
        {
            if (!sharedHostByWorker.TryGetValue(workerId, out var host))
            {
                continue;
            }

            var count = CountReplicas(shard, host);
            if (count > 1 && 2 * count >= shard.Replicas.Length)
            {
                return host;
            }
        }

        return null;
    }

    private static string GetHost(Worker worker)
    {
        var host = AddressParser.Split(worker.RaftAddress).Host.TrimEnd('.').ToLowerInvariant();
        return host is "127.0.0.1" or "[::1]" ? "localhost" : host;
    }

    private int CountReplicas(Shard shard, string host)
    {
        var count = 0;
        foreach (var workerId in shard.Replicas)
        {
            count += sharedHostByWorker.GetValueOrDefault(workerId) == host ? 1 : 0;
        }

        return count;
    }
}
