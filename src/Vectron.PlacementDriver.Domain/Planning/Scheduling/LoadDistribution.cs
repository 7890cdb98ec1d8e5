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
    private readonly int allowedExcessPercent;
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
        // Convert capacities from bytes to mebibytes, so that the multiplications below cannot overflow.
        capacities = [.. candidates.Select(candidate => Math.Max(candidate.Capacity >> BytesToMebibytesShift, 1))];
        allowedExcessPercent = tolerancePercent;
        foreach (var load in loads)
        {
            totalLoad += (UInt128)load;
        }

        foreach (var one in capacities)
        {
            totalCapacity += one;
        }

        positionsByRelativeLoad = new SortedSet<int>(
            Enumerable.Range(0, loads.Length), Comparer<int>.Create(Compare));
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
        ExceedsShare(position, loads[position], FullToleranceDivisor, allowedExcessPercent);

    /// <summary>
    /// Whether a candidate can take the added load without exceeding its share by more than half the tolerance.
    /// </summary>
    public bool CanAccept(int position, long addedLoad) =>
        !ExceedsShare(position, loads[position] + addedLoad, HalfToleranceDivisor, allowedExcessPercent);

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

        var halfTolerance = GetFairShare(to) * allowedExcessPercent / HalfToleranceDivisor;
        var targetLoad = (UInt128)Math.Max(loads[to] + load + halfTolerance, 0);
        return targetLoad * capacities[from] <= (UInt128)loads[from] * capacities[to];
    }

    /// <summary>
    /// Whether a candidate can give load away without dropping below its share by more than half the tolerance.
    /// </summary>
    public bool CanSpare(int position, long removedLoad)
    {
        // Tests remainingLoad / share >= 1 - half the tolerance, without dividing.
        var remainingLoad = (UInt128)Math.Max(loads[position] - removedLoad, 0);
        return remainingLoad * totalCapacity * HalfToleranceDivisor
            >= totalLoad * capacities[position] * (uint)Math.Max(HalfToleranceDivisor - allowedExcessPercent, 0);
    }

    /// <summary>Moves load from one candidate to another.</summary>
    public void MoveLoad(int from, int to, long load)
    {
        AdjustLoad(from, -load);
        AdjustLoad(to, load);
    }

    private void AdjustLoad(int position, long delta)
    {
        positionsByRelativeLoad.Remove(position);
        loads[position] = Math.Max(loads[position] + delta, 0);
        positionsByRelativeLoad.Add(position);
    }

    // Tests load / share > 1 + excessPercent / divisor, without dividing.
    private bool ExceedsShare(int position, long load, int divisor, int excessPercent) =>
        (UInt128)Math.Max(load, 0) * totalCapacity * (uint)divisor > totalLoad * capacities[position] * (uint)(divisor + excessPercent);

    private int Compare(int one, int other)
    {
        var order = ((UInt128)loads[one] * capacities[other]).CompareTo((UInt128)loads[other] * capacities[one]);
        return order != 0 ? order : one.CompareTo(other);
    }
}
