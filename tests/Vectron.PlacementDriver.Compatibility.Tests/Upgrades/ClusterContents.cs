using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Compatibility.Tests.Upgrades;

/// <summary>Reads what a node of any release serves, without the parts that depend on the time.</summary>
internal static class ClusterContents
{
    public static string NameCollection(string name) => $"collection {name}";

    public static string NameWorker(string address) => $"worker {address}";

    /// <summary>Returns a description of each collection and worker, by its name.</summary>
    public static async Task<SortedDictionary<string, string>> ReadAsync(DriverProcess node)
    {
        var contents = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var name in await node.GetCollectionNamesAsync())
        {
            var status = await node.Client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = name });
            var shards = status.Shards.Select(shard =>
                $"shard {shard.ShardId} from {shard.KeyRangeStart} on {string.Join(',', shard.Replicas.Order())}");
            contents[NameCollection(name)] = $"{status.Dimension} {status.Distance}; {string.Join("; ", shards)}";
        }

        foreach (var worker in (await node.Client.ListWorkersAsync(new ListWorkersRequest())).Workers)
        {
            contents[NameWorker(worker.GrpcAddress)] = $"id {worker.WorkerId} at {worker.RaftAddress}";
        }

        return contents;
    }
}
