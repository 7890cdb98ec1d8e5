using System.Runtime.CompilerServices;
using System.Text;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Server.Rpc.Workers;
using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.Server.Defences.Memory;

/// <summary>
/// Estimates the heap that a node needs for a state: for the state itself once its shards are busy, and for the copies
/// that stay alive while all workers restart, or while a snapshot is written or installed.
/// </summary>
/// <remarks>
/// The collector's own figures would not do. They include garbage, show a deletion only after a full collection, and
/// know nothing of what the workers will report about new shards. The design notes say how the sizes were measured.
/// </remarks>
internal sealed class MemoryEstimate
{
    private const long BaseBytes = 20 << 20;

    // This includes the worker's connection.
    private const long BytesPerWorker = 48 << 10;
    private const long BytesPerCollection = 1_400;
    private const long BytesPerShard = 2_600;
    private const long BytesPerReplica = 250;

    // An ordinary event, a change of the settings or an idempotency key.
    private const long BytesPerSmallRecord = 600;

    // When all workers ask at once, each assignment list is in a response and in its connection's buffer.
    private const long CopiesOfEachList = 2;

    // The buffers for lists, heartbeats and their log entries grow with the longest list.
    private const long CopiesOfLongestList = 8;

    // A burst of creations asks about the same state many times.
    private static readonly ConditionalWeakTable<PlacementSnapshot, MemoryEstimate> Estimates = [];

    // Former workers are never dropped, and seldom change.
    private static readonly ConditionalWeakTable<object, StrongBox<long>> BytesOfAbsentWorkers = [];

    private readonly long storageWorkerCount;
    private readonly long searchOnlyWorkerCount;
    private readonly long meanAddressBytes;
    private readonly long totalBytes;

    private MemoryEstimate(PlacementSnapshot state)
    {
        var (addressBytes, heldCount, longestCount, folderBytes) = (0L, 0L, 0L, 0L);
        foreach (var worker in state.Workers.Values)
        {
            storageWorkerCount += worker.IsSearchOnly ? 0 : 1;
            addressBytes += worker.RaftAddress.Length;
            heldCount += worker.Shards.Count;
            folderBytes += RecordSize.OfLeftFolders(worker);
            longestCount = Math.Max(longestCount, AssignmentCache.CountShards(state, worker));
        }

        searchOnlyWorkerCount = state.Workers.Count - storageWorkerCount;
        meanAddressBytes = addressBytes / Math.Max(1, state.Workers.Count);
        var (wantedCount, entryBytes, ruleBytes) = MeasureCollections(state);

        // A replica counts as soon as a factor asks for it. After a deletion, it counts until its worker releases it.
        var entryCount = Math.Max(wantedCount, heldCount);
        var listBytes = OfLists(entryBytes * entryCount, entryBytes * longestCount);

        // A node that installs a snapshot holds two states. It is behind then, and so answers no burst of heartbeats.
        var pastBytes = OfPast(state);
        var peakBytes = Math.Max(listBytes, pastBytes);
        totalBytes = OfMainRecords(state.Workers.Count, state.Collections.Count, state.Shards.Count, wantedCount)
            + (BytesPerSmallRecord * (state.SettingsHistory.Count + state.Idempotency.ByKey.Count))
            + state.History.EstimatedBytes
            + state.LastingHistory.EstimatedBytes
            + state.OpenOutages.Values.Sum(outage => outage.EstimateBytes())
            + state.Rerankers.Values.Sum(RecordSize.Of)
            + ruleBytes
            + (state.IncomingBackup?.TotalBytes ?? 0)
            + folderBytes
            + OfRequestedSplits(state)
            + pastBytes
            + peakBytes;
    }

    /// <summary>The bytes that a node needs for a state.</summary>
    public static long Of(PlacementSnapshot state) => For(state).totalBytes;

    /// <summary>The bytes that a node needs for a backup or an import whose workers are evenly loaded.</summary>
    public static long OfIncoming(StateCounts counts)
    {
        var replicaCount = counts.Replicas + (counts.SearchOnlyWorkers * counts.Shards);
        var longestCount = counts.SearchOnlyWorkers > 0 ? counts.Shards : counts.Replicas / Math.Max(1, counts.Workers);
        var entryBytes = OfMeanEntry(counts);
        var listBytes = OfLists(entryBytes * replicaCount, entryBytes * longestCount);
        var pastBytes = RecordSize.OfFormerHost * counts.FormerHosts;
        return OfMainRecords(counts.Workers, counts.Collections, counts.Shards, replicaCount)
            + (sizeof(char) * counts.OtherBytes)
            + pastBytes
            + Math.Max(listBytes, pastBytes);
    }

    /// <summary>The bytes that a new collection, a higher factor or a split adds; 0 for any other command.</summary>
    public static long OfGrowth(Command command, PlacementSnapshot state)
    {
        if (command is CreateCollection creation && state.FindCollection(creation.Name) is null)
        {
            var shards = creation.Options is { Shards: > 0 } own ? own.Shards : state.Settings.ShardsPerCollection;
            return For(state).OfCollection(creation.Name, shards, (int)(creation.CountReplicas(state) / shards));
        }

        if (command is SetCollectionPlacement rules && state.FindCollection(rules.Name) is { } collection)
        {
            var shards = collection.Routes.ShardIds.Length;
            var before = For(state).OfCollection(collection.Name, shards, collection.ReplicationFactor);
            var after = For(state).OfCollection(collection.Name, shards, rules.ReplicationFactor);
            return Math.Max(0, after - before);
        }

        // The origins stay until the successors serve. A repeated request adds nothing.
        return command is SplitCollection split
            && state.FindCollection(split.Name) is { Split: null } whole
            && split.Shards > whole.Routes.ShardIds.Length
                ? For(state).OfCollection(whole.Name, split.Shards, whole.ReplicationFactor)
                : 0;
    }

    /// <summary>The bytes that a new collection with the cluster's settings and a short name adds.</summary>
    public static long OfDefaultCollection(PlacementSnapshot state) =>
        For(state).OfCollection(name: "", state.Settings.ShardsPerCollection, state.Settings.ReplicationFactor);

    private static MemoryEstimate For(PlacementSnapshot state) => Estimates.GetValue(state, static key => new(key));

    private static long OfMainRecords(long workerCount, long collectionCount, long shardCount, long replicaCount) =>
        BaseBytes
        + (BytesPerWorker * workerCount)
        + (BytesPerCollection * collectionCount)
        + (BytesPerShard * shardCount)
        + (BytesPerReplica * replicaCount);

    // The records that pile up with the years: former hosts, workers and nodes.
    private static long OfPast(PlacementSnapshot state)
    {
        var absentWorkers = state.AbsentWorkers;
        var workerBytes = BytesOfAbsentWorkers.GetValue(
            absentWorkers, _ => new(absentWorkers.Values.Sum(absent => RecordSize.Of(absent.Worker))));
        var nodeBytes = state.Peers.Values.Sum(RecordSize.Of);
        return (RecordSize.OfFormerHost * state.FormerHostCount) + workerBytes.Value + nodeBytes;
    }

    // The means come from a caller, so they are held to what a valid state can have.
    private static long OfMeanEntry(StateCounts counts)
    {
        static int GetMean(long total, long count, int most) => (int)Math.Min(total / Math.Max(1, count), most);
        var factor = GetMean(counts.Replicas, counts.Shards, CollectionRule.MaxReplicationFactor);
        var nameBytes = GetMean(counts.NameBytes, counts.Replicas, TextRule.MaxBytes);
        var addressBytes = GetMean(counts.AddressBytes, counts.Workers, TextRule.MaxBytes);
        return AssignmentListSize.EstimateEntry(nameBytes, factor, (long)factor * addressBytes);
    }

    private static long OfLists(long allBytes, long longestBytes) =>
        (CopiesOfEachList * allBytes) + (CopiesOfLongestList * longestBytes);

    private (long ReplicaCount, long MeanEntryBytes, long RuleBytes) MeasureCollections(PlacementSnapshot state)
    {
        if (state.Collections.IsEmpty)
        {
            return (0, OfEntry(name: "", state.Settings.ReplicationFactor), 0);
        }

        var (replicaCount, listBytes, ruleBytes) = (0L, 0L, 0L);
        foreach (var collection in state.Collections.Values)
        {
            var count = CountReplicas(collection.Routes.ShardIds.Length, collection.ReplicationFactor);
            replicaCount += count;
            listBytes += count * OfEntry(collection.Name, collection.ReplicationFactor);
            ruleBytes += RecordSize.Of(collection.Placement);
        }

        return (replicaCount, listBytes / Math.Max(1, replicaCount), ruleBytes);
    }

    // A split counts as soon as it is requested. Once its successors exist, they count as shards.
    private long OfRequestedSplits(PlacementSnapshot state) => state.Collections.Values
        .Where(collection => collection.Split is not null)
        .Sum(collection => OfCollection(
            collection.Name,
            (long)collection.Split!.Parts * collection.Split.Origins.Count(id => !state.Reshapes.ContainsKey(id)),
            collection.ReplicationFactor));

    private long OfCollection(string name, long shardCount, int factor)
    {
        var replicaCount = CountReplicas(shardCount, factor);
        var entryBytes = OfEntry(name, factor);
        var listBytes = replicaCount * entryBytes;
        var longestBytes = searchOnlyWorkerCount > 0
            ? shardCount * entryBytes
            : listBytes / Math.Max(1, storageWorkerCount);

        // The creation also adds an event to the history.
        return BytesPerCollection + BytesPerSmallRecord
            + (BytesPerShard * shardCount)
            + (BytesPerReplica * replicaCount)
            + OfLists(listBytes, longestBytes);
    }

    // Every search-only worker lists and reports every shard, and so costs as much as one more replica of each.
    private long CountReplicas(long shardCount, int factor) => shardCount * (factor + searchOnlyWorkerCount);

    private long OfEntry(string name, int factor) =>
        AssignmentListSize.EstimateEntry(Encoding.UTF8.GetByteCount(name), factor, factor * meanAddressBytes);
}
