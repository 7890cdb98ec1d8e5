using Vectron.PlacementDriver.Domain.Placement;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Compares the load of each candidate with its share, which is the total load divided in proportion to capacity.
/// Covers one kind of load in one plan.
/// </summary>
internal sealed class LoadLevels
{
    private const int MebibyteBits = 20;

    private readonly ulong[] capacities;
    private readonly long[] loads;
    private readonly int tolerance;
    private readonly UInt128 totalCapacity;
    private readonly SortedSet<int> byLevel;
    private readonly UInt128 totalLoad;

    /// <summary>Adds up the loads and sorts the candidates.</summary>
    /// <param name="candidates">In order of their ids.</param>
    /// <param name="loads">The load of each candidate.</param>
    /// <param name="tolerancePercent">How far above its share a candidate may be.</param>
    public LoadLevels(IReadOnlyList<Candidate> candidates, long[] loads, int tolerancePercent)
    {
        this.loads = loads;
        // Convert capacities from bytes to mebibytes, so that the multiplications below cannot overflow.
        capacities = [.. candidates.Select(candidate => Math.Max(candidate.Capacity >> MebibyteBits, 1))];
        tolerance = tolerancePercent;
        foreach (var load in loads)
        {
            totalLoad += (UInt128)load;
        }

        foreach (var one in capacities)
        {
            totalCapacity += one;
        }

        byLevel = new SortedSet<int>(
            Enumerable.Range(0, loads.Length), Comparer<int>.Create(Compare));
    }

    /// <summary>Positions of all candidates, the least loaded for its capacity first.</summary>
    public IEnumerable<int> Ascending => byLevel;

    /// <summary>Positions of all candidates, the most loaded for its capacity first.</summary>
    public IEnumerable<int> Descending => byLevel.Reverse();

    /// <summary>The load of a candidate.</summary>
    public long this[int position] => loads[position];

    /// <summary>The share of a candidate.</summary>
    public long ShareOf(int position) => (long)(totalLoad * capacities[position] / totalCapacity);

    /// <summary>Whether a candidate exceeds its share by more than the tolerance.</summary>
    public bool IsOverloaded(int position) => IsAbove(position, loads[position], 100, tolerance);

    /// <summary>
    /// Whether a candidate can take more load and still exceed its share by at most half the tolerance.
    /// </summary>
    public bool Fits(int position, long addedLoad) => !IsAbove(position, loads[position] + addedLoad, 200, tolerance);

    /// <summary>
    /// Whether load may move between two candidates. Either the load fits on the target, or the target still ends up
    /// clearly less loaded than the source was.
    /// </summary>
    public bool ImprovesBalance(int from, int to, long load) => Fits(to, load)
        || (UInt128)Math.Max(loads[to] + load + (ShareOf(to) * tolerance / 200), 0) * capacities[from]
            <= (UInt128)loads[from] * capacities[to];

    /// <summary>Whether a candidate can give load away without dropping far below its share.</summary>
    public bool CanSpare(int position, long removedLoad) =>
        (UInt128)Math.Max(loads[position] - removedLoad, 0) * totalCapacity * 200
        >= totalLoad * capacities[position] * (uint)Math.Max(200 - tolerance, 0);

    /// <summary>Moves load from one candidate to another.</summary>
    public void Shift(int from, int to, long load)
    {
        Change(from, -load);
        Change(to, load);
    }

    private void Change(int position, long by)
    {
        byLevel.Remove(position);
        loads[position] = Math.Max(loads[position] + by, 0);
        byLevel.Add(position);
    }

    // load / share > 1 + tolerance / unit, without division.
    private bool IsAbove(int position, long load, int unit, int extraPercent) =>
        (UInt128)Math.Max(load, 0) * totalCapacity * (uint)unit > totalLoad * capacities[position] * (uint)(unit + extraPercent);

    private int Compare(int one, int other)
    {
        var level = ((UInt128)loads[one] * capacities[other]).CompareTo((UInt128)loads[other] * capacities[one]);
        return level != 0 ? level : one.CompareTo(other);
    }
}
