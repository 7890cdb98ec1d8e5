using Vectron.PlacementDriver.StateMachine.Placement;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>
/// Compares the load of each candidate worker with its fair share of the total load. A worker's share is proportional
/// to its capacity. An instance covers one kind of load (bytes or queries) in one plan. A candidate is identified by
/// its position in the list that was passed to the constructor.
/// </summary>
/// <remarks>
/// With a share of 100 and a tolerance of 20 %, a worker is overloaded above 120. It can accept load up to 110, and
/// spare load down to 90. The gap between 110 and 120 keeps small fluctuations from causing moves.
/// </remarks>
internal sealed class LoadDistribution
{
    private const int BytesToMebibytesShift = 20;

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
    public bool IsOverloaded(int position)
    {
        var limit = new Fraction(100 + tolerancePercent, 100);
        return CompareWithShare(position, loads[position], limit) > 0;
    }

    /// <summary>
    /// Whether a candidate can take the added load without exceeding its share by more than half the tolerance.
    /// </summary>
    public bool CanAccept(int position, long addedLoad)
    {
        // Dividing by 200 halves the tolerance without rounding: 15 % gives 215/200, or 107.5 % of the share.
        var upperLimit = new Fraction(200 + tolerancePercent, 200);
        return CompareWithShare(position, loads[position] + addedLoad, upperLimit) <= 0;
    }

    /// <summary>
    /// Whether a candidate can give load away without dropping below its share by more than half the tolerance.
    /// </summary>
    public bool CanSpare(int position, long removedLoad)
    {
        var lowerLimit = new Fraction(Math.Max(200 - tolerancePercent, 0), 200);
        return CompareWithShare(position, loads[position] - removedLoad, lowerLimit) >= 0;
    }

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

        // "Clearly" means by a margin of half the tolerance. With shares of 100 and a tolerance of 20 %, a source at
        // 160 may fill the target up to 150.
        var tolerance = GetFairShare(to) * tolerancePercent / 100;
        var targetLoadWithMargin = (UInt128)Math.Max(loads[to] + load + (tolerance / 2), 0);

        // Tests targetLoadWithMargin / target's capacity <= source's load / source's capacity, without dividing.
        return targetLoadWithMargin * capacities[from] <= (UInt128)loads[from] * capacities[to];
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

    // Compares a load with a fraction of the candidate's share. The result is positive if the load is greater.
    private int CompareWithShare(int position, long load, Fraction fraction)
    {
        // To avoid rounding, both sides are multiplied by the total capacity and by the denominator.
        var scaledLoad = (UInt128)Math.Max(load, 0) * totalCapacity * (uint)fraction.Denominator;
        var scaledLimit = totalLoad * capacities[position] * (uint)fraction.Numerator;
        return scaledLoad.CompareTo(scaledLimit);
    }

    private int CompareRelativeLoads(int one, int other)
    {
        // Cross-multiplying compares the two ratios of load to capacity without rounding.
        var oneProduct = (UInt128)loads[one] * capacities[other];
        var otherProduct = (UInt128)loads[other] * capacities[one];
        var order = oneProduct.CompareTo(otherProduct);
        return order != 0 ? order : one.CompareTo(other);
    }

    private readonly record struct Fraction(int Numerator, int Denominator);
}
