using System.Buffers;
using System.Collections.Concurrent;
using Google.Protobuf;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Defences.Memory;
using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Server.Rpc.Workers;

/// <summary>
/// Keeps each worker's assignment list in UTF-8, so that a heartbeat need not rebuild it while it is unchanged. A full
/// cache keeps the lists that it has: workers ask in turn, so any list that it evicted would be needed next.
/// </summary>
/// <param name="maxBytes">The limit of <see cref="Bytes"/>. A small heap lowers it.</param>
internal sealed class AssignmentCache(long maxBytes = 128 * 1024 * 1024)
{
    // Lists that nobody has asked for during this time are dropped. Their workers are gone, or call another node.
    private const long MaxIdleMs = 60_000;

    private const int MaxReusedBufferBytes = 2 * 1024 * 1024;

    // All threads share one buffer. With long lists, one for each thread would fill a small heap.
    private static ArrayBufferWriter<byte>? reusedBuffer;

    private readonly long maxBytes = Math.Min(maxBytes, LackOfMemory.HeapLimitBytes / 6);
    private readonly ConcurrentDictionary<ulong, Entry> entries = new();

    // Guards all changes of entries, nextPruningUnixMs and Bytes. Lookups take no lock.
    private readonly Lock sync = new();
    private long nextPruningUnixMs;

    /// <summary>The total size of the cached lists.</summary>
    public long Bytes { get; private set; }

    /// <summary>The most shards that a worker's list can have now. A search-only worker gets every shard.</summary>
    public static int CountShards(PlacementSnapshot snapshot, Worker worker) =>
        worker.IsSearchOnly ? snapshot.Shards.Count : worker.Shards.Count;

    /// <summary>Accepts a heartbeat. See <see cref="HeartbeatResponse.WithUtf8Message"/> for the result.</summary>
    /// <param name="snapshot">The state that the list is built from.</param>
    /// <param name="worker">The worker as it is in <paramref name="snapshot"/>.</param>
    public HeartbeatResponse CreateResponse(PlacementSnapshot snapshot, Worker worker)
    {
        var response = GetList(snapshot, worker).Clone();
        response.Ok = true;
        response.AssignmentsEpoch = snapshot.AssignmentsEpoch;
        return response;
    }

    /// <summary>Returns a worker's assignment list as JSON.</summary>
    /// <inheritdoc cref="CreateResponse"/>
    public string GetAssignmentsJson(PlacementSnapshot snapshot, Worker worker) =>
        HeartbeatResponse.Parser.ParseFrom(GetList(snapshot, worker).ToByteArray()).Message;

    private static HeartbeatResponse BuildList(PlacementSnapshot snapshot, Worker worker)
    {
        var buffer = Interlocked.Exchange(ref reusedBuffer, null) ?? new ArrayBufferWriter<byte>();
        buffer.ResetWrittenCount();
        AssignmentList.Write(snapshot, worker, buffer);
        var list = HeartbeatResponse.WithUtf8Message(buffer.WrittenMemory);
        Volatile.Write(ref reusedBuffer, buffer.Capacity <= MaxReusedBufferBytes ? buffer : null);
        return list;
    }

    private HeartbeatResponse GetList(PlacementSnapshot snapshot, Worker worker)
    {
        var known = entries.GetValueOrDefault(worker.Id);
        var isUnchanged = known?.Revision == worker.AssignmentsRevision;
        if (isUnchanged && known!.List is { } cached)
        {
            known.UsedUnixMs = snapshot.ClockUnixMs;
            return cached;
        }

        // A list is kept only when it is needed for the second time. While many shards start, each heartbeat gets a
        // new list, and keeping those would only burden the garbage collector.
        var list = BuildList(snapshot, worker);
        Store(worker, isUnchanged ? list : null, snapshot.ClockUnixMs);
        return list;
    }

    private void Store(Worker worker, HeartbeatResponse? list, long nowUnixMs)
    {
        lock (sync)
        {
            PruneIfDue(nowUnixMs);
            Remove(worker.Id);
            var fits = list is not null && Bytes + list.CalculateSize() <= maxBytes;
            var entry = new Entry(worker.AssignmentsRevision, fits ? list : null) { UsedUnixMs = nowUnixMs };
            entries[worker.Id] = entry;
            Bytes += entry.Bytes;
        }
    }

    private void PruneIfDue(long nowUnixMs)
    {
        if (nowUnixMs < nextPruningUnixMs)
        {
            return;
        }

        nextPruningUnixMs = nowUnixMs + MaxIdleMs;
        foreach (var (workerId, entry) in entries)
        {
            if (nowUnixMs - entry.UsedUnixMs >= MaxIdleMs)
            {
                Remove(workerId);
            }
        }
    }

    private void Remove(ulong workerId)
    {
        if (entries.TryRemove(workerId, out var removed))
        {
            Bytes -= removed.Bytes;
        }
    }

    private sealed record Entry(long Revision, HeartbeatResponse? List)
    {
        public int Bytes => List?.CalculateSize() ?? 0;

        public long UsedUnixMs { get; set; }
    }
}
