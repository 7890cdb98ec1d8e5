using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Peers;
using Vectron.PlacementDriver.StateMachine.Rerankers;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Server.Defences.Memory;

/// <summary>Estimates the heap that one record of the state takes, with its texts and lists, in bytes.</summary>
internal static class RecordSize
{
    /// <summary>A former host of a shard. All former hosts with the same worker share its address.</summary>
    public static readonly long OfFormerHost = Unsafe.SizeOf<FormerHost>();

    // A record with its small parts, and the tree nodes that lead to it.
    private const long BytesPerRecord = 768;

    // A move has a reason, earlier memberships and evidence.
    private const long BytesPerMove = 1_024;
    private const long BytesPerSetNode = 48;

    // The header of a string, and the reference to it.
    private const long BytesPerText = 36;

    /// <summary>A worker, without the set of its shards, which all its versions share for the most part.</summary>
    public static long Of(Worker worker)
    {
        var location = worker.Location;
        var textBytes = OfTexts(worker.GrpcAddress, worker.RaftAddress, worker.DataIncarnation, worker.Pool ?? "")
            + OfTexts(location.Region, location.Zone, location.Rack)
            + OfTexts(worker.Capabilities.AsSpan());
        var listBytes = (sizeof(ulong) * worker.Shards.Count)
            + OfArray(worker.EarlierIndexes)
            + OfArray(worker.Lags)
            + OfArray(worker.UnreportedIndexes)
            + OfArray(worker.StoppedShards);
        var setBytes = BytesPerSetNode * (worker.Copies.Count + worker.GetHungShardIds().Count);
        var lastShardBytes = worker.LastShard is { } shard ? Of(shard) : 0;
        return BytesPerRecord + textBytes + listBytes + setBytes + lastShardBytes
            + OfHeartbeatData(worker) + OfLeftFolders(worker);
    }

    /// <summary>The lists that every heartbeat replaces, unless both versions share them.</summary>
    public static long OfNewHeartbeatData(Worker before, Worker after) =>
        before.ShardLoads == after.ShardLoads && before.Indexes == after.Indexes ? 0 : OfHeartbeatData(after);

    /// <summary>The folders that deleted shards have left on a worker.</summary>
    public static long OfLeftFolders(Worker worker) => worker.LeftFolders is { Folders: var folders }
        ? OfArray(folders) + folders.Sum(folder => OfTexts(folder.Collection))
        : 0;

    /// <summary>A shard, without the texts that it shares with the other shards of its collection.</summary>
    public static long Of(Shard shard)
    {
        var vectorIdBytes = (shard.MissingVectors?.Sum(vector => OfTexts(vector.Id)) ?? 0)
            + (shard.MissedVectors?.Sum(vector => OfTexts(vector.Id)) ?? 0)
            + (shard.Scrub?.Differences?.Sum(difference => OfTexts(difference.VectorId ?? "")) ?? 0);
        var nodeBytes = shard.Nodes is { } nodes ? OfArray(nodes) : 0;
        var moveBytes = shard.Move is null ? 0 : BytesPerMove;
        return BytesPerRecord + OfArray(shard.FormerHosts) + nodeBytes + vectorIdBytes + moveBytes;
    }

    /// <summary>A collection with its routes and rules.</summary>
    public static long Of(Collection collection)
    {
        const long BytesPerRoute = 2 * sizeof(ulong);
        return BytesPerRecord
            + (BytesPerRoute * collection.Routes.ShardIds.Length)
            + OfTexts(collection.Name)
            + Of(collection.Placement);
    }

    /// <summary>The texts of a collection's rules.</summary>
    public static long Of(CollectionPlacement rules) => OfTexts(rules.RequiredCapabilities.AsSpan())
        + OfTexts(rules.UseZones.AsSpan())
        + OfTexts(rules.AvoidZones.AsSpan())
        + OfTexts(rules.Pool ?? "");

    /// <summary>A reranker.</summary>
    public static long Of(Reranker reranker) => BytesPerRecord
        + OfTexts(reranker.GrpcAddress, reranker.Location.Region, reranker.Location.Zone, reranker.Location.Rack)
        + OfTexts(reranker.Capabilities.AsSpan());

    /// <summary>A present or former node of the driver.</summary>
    public static long Of(Peer peer) =>
        BytesPerRecord + OfTexts(peer.GrpcAddress, peer.RaftAddress, peer.Incarnation, peer.Version);

    private static long OfHeartbeatData(Worker worker) => OfArray(worker.ShardLoads) + OfArray(worker.Indexes);

    private static long OfArray<T>(ImmutableArray<T> array) => (long)Unsafe.SizeOf<T>() * array.Length;

    private static long OfArray<T>(ImmutableArray<T>? array) => OfArray(array ?? []);

    private static long OfTexts(params ReadOnlySpan<string> texts)
    {
        var bytes = 0L;
        foreach (var text in texts)
        {
            bytes += text.Length == 0 ? 0 : BytesPerText + (sizeof(char) * text.Length);
        }

        return bytes;
    }
}
