using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>A worker that may receive replicas, with the counters that the placement algorithm needs.</summary>
internal sealed class Candidate(Worker worker, int replicaCount, ulong capacity, Rack rack)
{
    public ulong Id { get; } = worker.Id;

    public Worker Worker { get; } = worker;

    public Rack Rack => rack;

    /// <summary>The worker's host; null if the pool ignores hosts, or has no candidate there.</summary>
    public Host? Host { get; init; }

    /// <summary>The candidate's capacity relative to the other candidates, at least 1.</summary>
    public ulong Capacity => capacity;

    /// <summary>
    /// The number of replicas that the candidate will hold when all moves are done, including the replicas placed so
    /// far. Placement calls this number the candidate's load.
    /// </summary>
    public int ReplicaCount { get; private set; } = replicaCount;

    /// <summary>How many replicas <see cref="AddReplica"/> has given the candidate in this placement or plan.</summary>
    public int AddedReplicaCount { get; private set; }

    /// <summary>
    /// The number of replicas that the candidate holds beyond its share of the collection that is being placed. The
    /// value is negative below the share, and null if placement ignores shares. See <see cref="CollectionSpread"/>.
    /// </summary>
    public int? Excess { get; set; }

    /// <summary>
    /// The load divided by the capacity, for planners that build their own sort keys. The load is first multiplied by
    /// 2^96, so that the integer division keeps the fraction.
    /// </summary>
    public UInt128 RelativeLoad => ((UInt128)(uint)Math.Max(ReplicaCount, 0) << 96) / capacity;

    /// <summary>The workers that it shares shards with; null until <see cref="ReplicaPlacer"/> chooses it.</summary>
    public RecentPartners? Partners { get; set; }

    /// <summary>
    /// Adds one replica to the load. The caller must first take the candidate out of every sorted collection,
    /// because the load determines its position there.
    /// </summary>
    public void AddReplica()
    {
        ReplicaCount++;
        AddedReplicaCount++;
        if (Excess is not null)
        {
            Excess++;
        }
    }

    /// <summary>
    /// Lowers the load of a planned move's source, and leaves the other counters as they are. The caller must first
    /// take the candidate out of every sorted collection.
    /// </summary>
    public void LowerLoad() => ReplicaCount--;

    /// <summary>
    /// Whether this candidate can give one replica to <paramref name="other"/> and still be at least as loaded as
    /// <paramref name="other"/>, relative to capacity. Every such move lowers the sum of the squared loads, so
    /// balancing terminates and never reverses a move.
    /// </summary>
    public bool CanOffloadTo(Candidate other)
    {
        var loadAfterMove = Math.Max(ReplicaCount - 1, 0);
        var otherLoadAfterMove = other.ReplicaCount + 1;
        return CompareRelativeLoads(loadAfterMove, Capacity, otherLoadAfterMove, other.Capacity) >= 0;
    }

    /// <summary>
    /// Compares two candidates for a new replica; the lower is the better choice. A lower <see cref="Excess"/> wins,
    /// and an equal negative excess is a tie. Otherwise the lower load for the capacity wins, and then the lower
    /// <see cref="AddedReplicaCount"/>, so that equally loaded candidates take turns.
    /// </summary>
    public int CompareLoad(Candidate other)
    {
        if (Excess != other.Excess)
        {
            return Nullable.Compare(Excess, other.Excess);
        }

        // Candidates that are equally far below their shares tie, because both will get more replicas whatever their
        // load. The tie lets placement vary which workers hold a shard together.
        var isCommonExcessNegative = Excess is < 0;
        if (isCommonExcessNegative)
        {
            return 0;
        }

        var comparison = CompareRelativeLoads(ReplicaCount, Capacity, other.ReplicaCount, other.Capacity);
        return comparison != 0 ? comparison : AddedReplicaCount.CompareTo(other.AddedReplicaCount);
    }

    // Compares load / capacity with otherLoad / otherCapacity. Unlike RelativeLoad, this does not round.
    private static int CompareRelativeLoads(int load, ulong capacity, int otherLoad, ulong otherCapacity)
    {
        // Most workers are equal, and a capacity is never 0.
        if (capacity == otherCapacity)
        {
            return ((uint)load).CompareTo((uint)otherLoad);
        }

        var scaledLoad = (UInt128)(uint)load * otherCapacity;
        var otherScaledLoad = (UInt128)(uint)otherLoad * capacity;
        return scaledLoad.CompareTo(otherScaledLoad);
    }
}
