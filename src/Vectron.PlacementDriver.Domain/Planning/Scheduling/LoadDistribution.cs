using Vectron.PlacementDriver.Domain.Placement;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Compares the load of each candidate worker with its fair share of the total load. A worker's share is proportional
/// to its capacity. An instance covers one kind of load (bytes or queries) in one plan. A candidate is identified by
/// its position in the list that was passed to the constructor.
/// </summary>
internal sealed class LoadDistribution
{
    private const int BytesToMebibytesShift = 20;

    // The tolerance is a percentage. These divisors turn all of it, or half of it, into a fraction.
    private const int FullToleranceDivisor = 100;
    private const int HalfToleranceDivisor = 200;

    private readonly ulong[] capacities;
    private readonly long[] loads;
    private readonly int tolerancePercent;
    private readonly UInt128 totalCapacity;
    private readonly SortedSet<int> positionsByRelativeLoad;
    private readonly UInt128 totalLoad;

    /// <summary>Adds up the loads and sorts the candidates.</summary>
    /// <param name="candidates">The candidates, in order of their ids.</param>
    /// <param name="loads">The load of each candidate.</param>
    /// <param name="tolerancePercent">How far above its share a candidate may be.</param>
    public LoadDistribution(IReadOnlyList<Candidate> candidates, long[] loads, int tolerancePercent)
    {
        this.loads = loads;
        this.tolerancePercent = tolerancePercent;
        capacities = [.. candidates.Select(GetCapacityInMebibytes)];
        foreach (var load in loads)
        {
            totalLoad += (UInt128)load;
        }

        foreach (var capacity in capacities)
        {
            totalCapacity += capacity;
        }

        positionsByRelativeLoad = new SortedSet<int>(
            Enumerable.Range(0, loads.Length), Comparer<int>.Create(CompareRelativeLoads));
    }

    /// <summary>Positions of all candidates, the least loaded for its capacity first.</summary>
    public IEnumerable<int> Ascending => positionsByRelativeLoad;

    /// <summary>Positions of all candidates, the most loaded for its capacity first.</summary>
    public IEnumerable<int> Descending => positionsByRelativeLoad.Reverse();

    /// <summary>The load of a candidate.</summary>
    public long this[int position] => loads[position];

    /// <summary>The load that a candidate would have if the load were perfectly balanced.</summary>
    public long GetFairShare(int position) => (long)(totalLoad * capacities[position] / totalCapacity);

    /// <summary>Whether a candidate exceeds its share by more than the tolerance.</summary>
    public bool IsOverloaded(int position) =>
        ExceedsShare(position, loads[position], FullToleranceDivisor);

    /// <summary>
    /// Whether a candidate can take the added load without exceeding its share by more than half the tolerance.
    /// </summary>
    public bool CanAccept(int position, long addedLoad) =>
        !ExceedsShare(position, loads[position] + addedLoad, HalfToleranceDivisor);

    /// <summary>
    /// Whether load may move between two candidates. True if the target can take it (see <see cref="CanAccept"/>).
    /// Also true if, relative to capacity, the target ends up clearly less loaded than the source was before the move.
    /// </summary>
    public bool ImprovesBalance(int from, int to, long load)
    {
        if (CanAccept(to, load))
        {
            return true;
        }

        var halfTolerance = GetFairShare(to) * tolerancePercent / HalfToleranceDivisor;
        var targetLoad = (UInt128)Math.Max(loads[to] + load + halfTolerance, 0);

        // Tests targetLoad / target's capacity <= source's load / source's capacity, without dividing.
        return targetLoad * capacities[from] <= (UInt128)loads[from] * capacities[to];
    }

    /// <summary>
    /// Whether a candidate can give load away without dropping below its share by more than half the tolerance.
    /// </summary>
    public bool CanSpare(int position, long removedLoad)
    {
        // Tests remainingLoad >= share * minNumerator / HalfToleranceDivisor, without dividing.
        var remainingLoad = loads[position] - removedLoad;
        var minNumerator = (uint)Math.Max(HalfToleranceDivisor - tolerancePercent, 0);
        return ScaleLoad(remainingLoad) * HalfToleranceDivisor >= GetScaledShare(position) * minNumerator;
    }

    /// <summary>Moves load from one candidate to another.</summary>
    public void MoveLoad(int from, int to, long load)
    {
        AdjustLoad(from, -load);
        AdjustLoad(to, load);
    }

    // Capacities in bytes could overflow the multiplications in this class.
    private static ulong GetCapacityInMebibytes(Candidate candidate) =>
        Math.Max(candidate.Capacity >> BytesToMebibytesShift, 1);

    private void AdjustLoad(int position, long delta)
    {
        // The set is sorted by load, so the position must be out of the set while its load changes.
        positionsByRelativeLoad.Remove(position);
        loads[position] = Math.Max(loads[position] + delta, 0);
        positionsByRelativeLoad.Add(position);
    }

    private bool ExceedsShare(int position, long load, int divisor)
    {
        // Tests load > share * maxNumerator / divisor, without dividing.
        var maxNumerator = (uint)(divisor + tolerancePercent);
        return ScaleLoad(load) * (uint)divisor > GetScaledShare(position) * maxNumerator;
    }

    // Loads and shares are both scaled by the total capacity, so that they can be compared without rounding.
    private UInt128 ScaleLoad(long load) => (UInt128)Math.Max(load, 0) * totalCapacity;

    private UInt128 GetScaledShare(int position) => totalLoad * capacities[position];

    private int CompareRelativeLoads(int one, int other)
    {
        // Cross-multiplying compares the two ratios of load to capacity without rounding.
        var oneProduct = (UInt128)loads[one] * capacities[other];
        var otherProduct = (UInt128)loads[other] * capacities[one];
        var order = oneProduct.CompareTo(otherProduct);
        return order != 0 ? order : one.CompareTo(other);
    }
}
