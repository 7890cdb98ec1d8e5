namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>
/// The minimum number of live, complete replicas that the driver must keep for a shard. The minimum is the number of
/// replicas that the shard had, minus the replicas lost to faults.
/// </summary>
/// <remarks>
/// During a move a shard has one extra replica, which must not raise the minimum. The minimum therefore rises only
/// after five minutes without membership changes, and never above the member count rounded down to an odd number.
/// </remarks>
internal sealed class GroupFloor
{
    private static readonly TimeSpan QuietPeriod = TimeSpan.FromMinutes(5);

    private DateTimeOffset lastChange;

    /// <summary>The minimum number of complete replicas that must remain after a removal.</summary>
    public int Whole { get; private set; }

    /// <summary>Records a membership change.</summary>
    public void Changed(DateTimeOffset now) => lastChange = now;

    /// <summary>Lowers the floor after a replica was lost, whatever the reason.</summary>
    public void Fault(int completeReplicas) => Whole = Math.Min(Whole, completeReplicas);

    /// <summary>Raises the floor if the members have not changed for long enough.</summary>
    /// <returns>When to call this again.</returns>
    public DateTimeOffset Settle(int members, int completeReplicas, DateTimeOffset now)
    {
        var oddMemberCount = members - (1 - (members % 2));
        if (Math.Min(completeReplicas, oddMemberCount) <= Whole)
        {
            return DateTimeOffset.MaxValue;
        }

        if (now - lastChange < QuietPeriod)
        {
            return lastChange + QuietPeriod;
        }

        Whole = Math.Min(completeReplicas, oddMemberCount);
        return DateTimeOffset.MaxValue;
    }
}
