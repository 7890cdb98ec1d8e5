using System.Diagnostics;

namespace Vectron.PlacementDriver.Replication.Diagnostics;

/// <summary>
/// Remembers which recent log entries belong to a trace, so that their replication spans can join that trace. Most of
/// the time no entry is traced, and a lookup then costs only one memory read.
/// </summary>
internal sealed class TracedEntries
{
    /// <summary>
    /// A small capacity is enough, because only a few entries are in flight at once. If an entry is evicted, only its
    /// spans are lost.
    /// </summary>
    private const int Capacity = 64;

    private readonly Lock sync = new();
    private readonly (long Index, ActivityContext Context)[] ring = new (long, ActivityContext)[Capacity];
    private int nextSlot;

    // The highest index that was ever added. Add writes it under the lock, and lookups read it without the lock.
    private long newestIndex;

    /// <summary>Adds an appended entry that belongs to a trace.</summary>
    public void Add(long index, ActivityContext context)
    {
        lock (sync)
        {
            ring[nextSlot] = (index, context);
            nextSlot = (nextSlot + 1) % Capacity;
            Volatile.Write(ref newestIndex, Math.Max(index, newestIndex));
        }
    }

    /// <summary>
    /// Starts a span for sending a peer the entries that follow <paramref name="prevIndex"/>. Returns null if none of
    /// these entries is traced. The calling method must dispose of the span. Otherwise the span remains the current
    /// span of the sender's loop.
    /// </summary>
    public Activity? StartAppendSpan(long prevIndex, int count, ulong peerId)
    {
        if (count == 0)
        {
            return null;
        }

        var firstIndex = prevIndex + 1;
        var lastIndex = prevIndex + count;
        var areAllTracedEntriesOlder = Volatile.Read(ref newestIndex) < firstIndex;
        if (areAllTracedEntriesOlder)
        {
            return null;
        }

        if (!TryFindTraces(firstIndex, lastIndex, out var parent, out var links))
        {
            return null;
        }

        var span = ReplicationTracing.Source.StartActivity("append to peer", ActivityKind.Internal, parent, links: links);
        span?.SetTag("vectron.peer", peerId);
        span?.SetTag("vectron.index.first", firstIndex);
        span?.SetTag("vectron.entries", count);
        return span;
    }

    // A span has only one parent. The first trace that is found becomes the parent, and the other traces become links.
    private bool TryFindTraces(
        long firstIndex, long lastIndex, out ActivityContext parent, out List<ActivityLink>? links)
    {
        parent = default;
        links = null;
        var hasParent = false;
        lock (sync)
        {
            foreach (var (index, context) in ring)
            {
                if (index < firstIndex || index > lastIndex)
                {
                    continue;
                }

                if (hasParent)
                {
                    links ??= [];
                    links.Add(new ActivityLink(context));
                }
                else
                {
                    parent = context;
                    hasParent = true;
                }
            }
        }

        return hasParent;
    }
}
