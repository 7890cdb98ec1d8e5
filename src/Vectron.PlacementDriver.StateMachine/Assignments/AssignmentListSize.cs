using System.Buffers;
using System.Collections.Immutable;
using System.Text.Json;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Assignments;

/// <summary>
/// Measures the workers' assignment lists. A worker's gRPC client rejects responses above 4 MiB, and a worker whose
/// list is rejected gets no more assignments.
/// </summary>
/// <remarks>
/// This file finds the lists that are too large already. AssignmentListSize.Growth.cs decides whether a list has room
/// for more shards. The estimates serve levels below <see cref="Level13.CountedLists"/>, and those of memory.
/// </remarks>
public static partial class AssignmentListSize
{
    /// <summary>A list of fewer shards than this always fits, no matter how long the names and addresses are.</summary>
    internal const int ShardsThatAlwaysFit = 1_000;

    /// <summary>
    /// Finds the workers whose lists are too large for their gRPC clients, in order of id. This can be slow: if a
    /// worker has many shards, all of them are scanned.
    /// </summary>
    public static ImmutableArray<ulong> FindUndeliverable(PlacementSnapshot snapshot)
    {
        var workerIds = ImmutableArray.CreateBuilder<ulong>();

        // All search-only workers get the same list of all shards, so that list is measured only once.
        bool? isSearchOnlyListUndeliverable = null;
        foreach (var worker in snapshot.Workers.Values)
        {
            if (!worker.Healthy || worker.AreAssignmentsWithheld)
            {
                continue;
            }

            if (worker.IsSearchOnly)
            {
                isSearchOnlyListUndeliverable ??= IsUndeliverable(snapshot, worker);
                if (isSearchOnlyListUndeliverable.Value)
                {
                    workerIds.Add(worker.Id);
                }
            }
            else if (IsUndeliverable(snapshot, worker))
            {
                workerIds.Add(worker.Id);
            }
        }

        return workerIds.ToImmutable();
    }

    /// <summary>Finds the longest list of a healthy worker, and an upper bound for its bytes.</summary>
    /// <remarks>Of the short lists, and of the search-only workers' equal lists, only one is measured.</remarks>
    internal static (Worker? Worker, long Bytes) FindLongest(PlacementSnapshot snapshot)
    {
        var workers = snapshot.Workers.Values.Where(worker => worker.Healthy).ToArray();
        var sizes = workers
            .Where(worker => !worker.IsSearchOnly)
            .OrderByDescending(worker => worker.Shards.Count)
            .TakeWhile((worker, rank) => rank == 0 || !HasShortList(worker))
            .Select(worker => (Worker: (Worker?)worker, Bytes: Measure(snapshot, worker)));
        if (workers.FirstOrDefault(worker => worker.IsSearchOnly) is { } searchOnly)
        {
            sizes = sizes.Append((searchOnly, snapshot.AssignmentBytes.OfSearchOnly));
        }

        return sizes.DefaultIfEmpty().MaxBy(size => size.Bytes);
    }

    /// <summary>Whether a worker's client rejects its list.</summary>
    internal static bool IsUndeliverable(PlacementSnapshot snapshot, Worker worker)
    {
        if (IsCertainToFit(snapshot, worker))
        {
            return false;
        }

        // Serializing is slow, but gives the exact size.
        var list = new ArrayBufferWriter<byte>();
        AssignmentList.Write(snapshot, worker, list);
        return list.WrittenCount > AnswerLimit.ClientBytes;
    }

    private static bool IsCertainToFit(PlacementSnapshot snapshot, Worker worker)
    {
        if (worker.IsSearchOnly)
        {
            return snapshot.AssignmentBytes.OfSearchOnly <= AnswerLimit.ClientBytes;
        }

        return HasShortList(worker) || snapshot.GetListBytes(worker.Id) <= MaxBytes;
    }

    // The size that counts against the limit at the state's feature level.
    private static long Measure(PlacementSnapshot state, Worker worker) =>
        state.FeatureLevel >= Level13.CountedLists ? state.GetListBytes(worker.Id) : SumEntries(state, worker);

    private static bool HasShortList(Worker worker) => worker.Shards.Count < ShardsThatAlwaysFit;

    private static long SumEntries(IPlacementState state, Worker worker) => SumEntries(state, worker.ShardIds);

    private static long SumEntries(IPlacementState state, ImmutableArray<ulong> shardIds)
    {
        var bytes = 0L;
        foreach (var id in shardIds)
        {
            if (state.FindShard(id) is { } shard)
            {
                bytes += EstimateEntry(state, shard);
            }
        }

        return bytes;
    }

    /// <summary>An upper bound for the size of a shard in the list of each of its workers, in bytes.</summary>
    internal static long EstimateEntry(IPlacementState state, Shard shard) =>
        EstimateEntry(state, shard.Collection, shard.Replicas);

    /// <summary>An upper bound for the size of a shard in a list, in bytes.</summary>
    /// <param name="nameBytes">The length of its collection's name in JSON.</param>
    /// <param name="replicaCount">The number of its replicas.</param>
    /// <param name="addressBytes">The total length of their Raft addresses.</param>
    public static long EstimateEntry(int nameBytes, int replicaCount, long addressBytes)
    {
        // A shard's JSON takes 236 bytes, not counting its collection name, numbers and members. The fields that
        // change over time take at most 40 bytes more.
        const int FixedBytesPerShard = 236 + 40;

        // An id appears in replicas, initial_members and bootstrap_members, with up to 10 digits and a separator.
        const long BytesPerReplicaId = 3 * 11;
        return FixedBytesPerShard + nameBytes + (BytesPerReplicaId * replicaCount) + addressBytes;
    }

    private static long EstimateEntry(IPlacementState state, string collection, ImmutableArray<ulong> replicas)
    {
        var addressBytes = 0L;
        var mayHaveNodeIds = false;
        foreach (var replica in replicas)
        {
            var worker = state.FindWorker(replica);
            addressBytes += worker?.RaftAddress.Length ?? 0;
            mayHaveNodeIds |= worker is { SupportsRejoin: true };
        }

        var nodeIdBytes = mayHaveNodeIds ? EstimateNodeIds(state, replicas.Length) : 0;
        return EstimateEntry(CountJsonBytes(collection), replicas.Length, addressBytes) + nodeIdBytes;
    }

    // The room that an entry needs once moves have given all its replicas node ids of their own.
    private static long EstimateNodeIds(IPlacementState state, int replicaCount)
    {
        // A node id has up to 10 digits more than a worker id. Each replica appears twice.
        const int BytesPerReplica = 2 * 10;

        // This covers the fields node_id, leader_id and preferred_leader, and a long epoch.
        const int FieldBytes = 128;
        return state.FeatureLevel >= Level12.Rejoins ? FieldBytes + (BytesPerReplica * replicaCount) : 0;
    }

    /// <summary>The length of a name in a list.</summary>
    internal static int CountJsonBytes(string name) =>
        CanonicalJsonWriter.MayNeedEscaping(name)
            ? JsonEncodedText.Encode(name).EncodedUtf8Bytes.Length
            : name.Length;
}
