using System.Buffers;
using System.Collections.Concurrent;
using System.Text;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Assignments;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Server.Rpc.Workers;

/// <summary>
/// Caches the last assignment list sent to each worker, so that a heartbeat need not rebuild it while the worker's
/// assignments are unchanged. The cache is cleared when it outgrows its limit.
/// </summary>
internal sealed class AssignmentCache
{
    private const long MaxCharacters = 64 * 1024 * 1024;

    private readonly ConcurrentDictionary<ulong, Entry> entries = new();
    private long cachedCharacters;

    /// <summary>Returns a worker's assignment list as JSON.</summary>
    /// <param name="snapshot">The state that the list is built from.</param>
    /// <param name="worker">The worker as it is in <paramref name="snapshot"/>.</param>
    public string ListOf(PlacementSnapshot snapshot, Worker worker)
    {
        if (entries.TryGetValue(worker.Id, out var cached) && cached.Revision == worker.AssignmentsRevision)
        {
            return cached.List;
        }

        var json = new ArrayBufferWriter<byte>();
        AssignmentList.Write(snapshot, worker, json);
        var list = Encoding.UTF8.GetString(json.WrittenSpan);
        Store(worker.Id, new Entry(worker.AssignmentsRevision, list));
        return list;
    }

    private void Store(ulong workerId, Entry entry)
    {
        var growth = entry.List.Length - (entries.TryGetValue(workerId, out var old) ? old.List.Length : 0);
        if (Interlocked.Add(ref cachedCharacters, growth) > MaxCharacters)
        {
            entries.Clear();
            Interlocked.Exchange(ref cachedCharacters, entry.List.Length);
        }

        entries[workerId] = entry;
    }

    private sealed record Entry(long Revision, string List);
}
