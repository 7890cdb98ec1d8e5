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
    public string GetAssignmentsJson(PlacementSnapshot snapshot, Worker worker)
    {
        if (entries.TryGetValue(worker.Id, out var cached) && cached.Revision == worker.AssignmentsRevision)
        {
            return cached.Json;
        }

        var buffer = new ArrayBufferWriter<byte>();
        AssignmentList.Write(snapshot, worker, buffer);
        var assignmentsJson = Encoding.UTF8.GetString(buffer.WrittenSpan);
        Store(worker.Id, new Entry(worker.AssignmentsRevision, assignmentsJson));
        return assignmentsJson;
    }

    private void Store(ulong workerId, Entry entry)
    {
        var replacedCharacters = entries.TryGetValue(workerId, out var replaced) ? replaced.Json.Length : 0;
        var totalCharacters = Interlocked.Add(ref cachedCharacters, entry.Json.Length - replacedCharacters);
        if (totalCharacters > MaxCharacters)
        {
            entries.Clear();
            Interlocked.Exchange(ref cachedCharacters, entry.Json.Length);
        }

        entries[workerId] = entry;
    }

    private sealed record Entry(long Revision, string Json);
}
