namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>Keeps each shard's vectors for <see cref="OldVectorCheck"/>. This class is thread-safe.</summary>
/// <remarks>
/// A full memory refuses more ids instead of evicting any. Shards are visited in turn, so eviction would drop each
/// shard's ids before they had aged.
/// </remarks>
internal sealed class ScrubMemory(TimeProvider time, long maxBytes = ScrubMemory.DefaultMaxBytes)
{
    private const long DefaultMaxBytes = 128L << 20;

    // The array's header, and the entry in a dictionary that has just doubled its capacity.
    private const int OverheadBytesPerShard = 104;

    // Every shard is due once a day, so a shard without a visit for this long has probably been deleted.
    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(7);
    private static readonly TimeSpan SweepInterval = TimeSpan.FromHours(1);

    private readonly Lock sync = new();
    private readonly Dictionary<ulong, (byte[] Packed, long VisitTimestamp)> shards = [];
    private long sweepTimestamp = time.GetTimestamp();
    private long usedBytes;

    /// <summary>Whether ids have been refused for lack of room since the last hourly sweep.</summary>
    public bool IsFull { get; private set; }

    /// <summary>Returns a shard's vectors in the order in which they were stored.</summary>
    public List<RememberedVector> Read(ulong shardId)
    {
        lock (sync)
        {
            return shards.TryGetValue(shardId, out var entry) ? Unpack(entry.Packed) : [];
        }
    }

    /// <summary>Replaces a shard's vectors. If they do not all fit, the last ones are left out.</summary>
    public void Store(ulong shardId, IReadOnlyList<RememberedVector> vectors)
    {
        lock (sync)
        {
            SweepIfDue();
            Forget(shardId);
            for (var count = vectors.Count; count > 0; count--)
            {
                var packed = Pack(vectors.Take(count));
                if (usedBytes + GetSize(packed) <= maxBytes)
                {
                    shards[shardId] = (packed, time.GetTimestamp());
                    usedBytes += GetSize(packed);
                    return;
                }

                IsFull = true;
            }
        }
    }

    private static int GetSize(byte[] packed) => packed.Length + OverheadBytesPerShard;

    // One array of UTF-8 for each shard takes less than half the memory of separate strings.
    private static byte[] Pack(IEnumerable<RememberedVector> vectors)
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        foreach (var vector in vectors)
        {
            writer.Write(vector.Id);
            writer.Write(vector.Hash);
        }

        return stream.ToArray();
    }

    private static List<RememberedVector> Unpack(byte[] packed)
    {
        using var reader = new BinaryReader(new MemoryStream(packed));
        var vectors = new List<RememberedVector>();
        while (reader.BaseStream.Position < packed.Length)
        {
            vectors.Add(new RememberedVector(reader.ReadString(), reader.ReadInt32()));
        }

        return vectors;
    }

    private void SweepIfDue()
    {
        if (time.GetElapsedTime(sweepTimestamp) < SweepInterval)
        {
            return;
        }

        sweepTimestamp = time.GetTimestamp();
        IsFull = false;
        foreach (var (shardId, entry) in shards)
        {
            if (time.GetElapsedTime(entry.VisitTimestamp) >= Lifetime)
            {
                Forget(shardId);
            }
        }
    }

    private void Forget(ulong shardId)
    {
        if (shards.Remove(shardId, out var entry))
        {
            usedBytes -= GetSize(entry.Packed);
        }
    }
}
