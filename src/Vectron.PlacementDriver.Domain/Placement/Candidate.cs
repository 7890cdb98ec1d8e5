using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement;

/// <summary>A worker during replica placement.</summary>
internal sealed class Candidate(Worker worker, int load, ulong capacity, Rack rack)
{
    /// <summary>
    /// The number of recent replica sets that are remembered. Older sets are dropped: an estimate is enough, and the
    /// cost stays bounded.
    /// </summary>
    public const int MaxSets = 128;

    private readonly Queue<ImmutableArray<ulong>> sets = [];

    public ulong Id => worker.Id;

    public Worker Worker => worker;

    public Rack Rack => rack;

    /// <summary>The candidate's capacity relative to the other candidates, at least 1.</summary>
    public ulong Capacity => capacity;

    /// <summary>
    /// Replicas that the candidate will hold when all moves are done, including the replicas placed so far.
    /// </summary>
    public int Load { get; private set; } = load;

    /// <summary>How many of the candidate's replicas belong to the collection that is being placed.</summary>
    public int InCollection { get; private set; }

    /// <summary>Whether the candidate's existing replica sets were added with <see cref="RememberSet"/>.</summary>
    public bool HasLoadedSets { get; set; }

    /// <summary>The latest replica sets that contain the candidate, at most <see cref="MaxSets"/>.</summary>
    public IEnumerable<ImmutableArray<ulong>> Sets => sets;

    /// <summary>Number of replica sets that the candidate shares with the members chosen so far.</summary>
    public int SharedSetCount { get; set; }

    /// <summary>The number of <see cref="Sets"/> in which the candidate is the first replica.</summary>
    public int FirstReplicaCount { get; private set; }

    /// <summary>Adds a replica set that contains the candidate.</summary>
    public void RememberSet(ImmutableArray<ulong> set)
    {
        FirstReplicaCount += set[0] == Id ? 1 : 0;
        sets.Enqueue(set);
        if (sets.Count > MaxSets)
        {
            FirstReplicaCount -= sets.Dequeue()[0] == Id ? 1 : 0;
        }
    }

    /// <summary>Adds one replica to the load. The caller must first remove the candidate from all sorted sets.</summary>
    public void AddReplica()
    {
        Load++;
        InCollection++;
    }

    /// <summary>Removes one replica from the load. The caller must first remove the candidate from all sorted sets.</summary>
    public void RemoveReplica() => Load--;

    /// <summary>
    /// Whether this candidate would still be at least as loaded as <paramref name="other"/>, relative to capacity, after
    /// giving it one replica. Every such move lowers the sum of the squared loads, so balancing terminates and never
    /// reverses a move.
    /// </summary>
    public bool CanOffloadTo(Candidate other) =>
        (UInt128)(uint)Math.Max(Load - 1, 0) * other.Capacity >= (UInt128)(uint)(other.Load + 1) * Capacity;

    /// <summary>Compares load relative to capacity, without division.</summary>
    public int CompareLoad(Candidate other)
    {
        var load = ((UInt128)(uint)Load * other.Capacity).CompareTo((UInt128)(uint)other.Load * Capacity);
        return load != 0 ? load : InCollection.CompareTo(other.InCollection);
    }
}
