namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>
/// The minimum number of live, complete replicas that the driver must keep for a shard. The minimum is the number of
/// replicas that the shard had when its membership was last stable, minus the replicas lost to faults since then.
/// </summary>
/// <remarks>
/// During a move a shard has one extra replica, which must not raise the minimum. The minimum therefore rises only
/// after five minutes without membership changes.
/// </remarks>
internal sealed class RedundancyFloor
{
    private static readonly TimeSpan QuietPeriod = TimeSpan.FromMinutes(5);

    private DateTimeOffset lastChangeAt;

    /// <summary>The minimum number of complete replicas that must remain after a removal.</summary>
    public int MinCompleteReplicas { get; private set; }

    /// <summary>The replication factor that an operator has set; the minimum never exceeds it.</summary>
    public int MaxReplicas { get; private set; } = int.MaxValue;

    /// <summary>Records a new replication factor.</summary>
    public void RecordFactorChange(int replicationFactor)
    {
        MaxReplicas = replicationFactor;
        MinCompleteReplicas = Math.Min(MinCompleteReplicas, replicationFactor);
    }

    /// <summary>Records a membership change.</summary>
    public void RecordMembershipChange(DateTimeOffset now) => lastChangeAt = now;

    /// <summary>Lowers the minimum after a replica was lost, whatever the reason.</summary>
    public void RecordReplicaLoss(int completeReplicas) =>
        MinCompleteReplicas = Math.Min(MinCompleteReplicas, completeReplicas);

    /// <summary>Raises the minimum if the membership has been stable for <see cref="QuietPeriod"/>.</summary>
    /// <returns>The time at which a raise that must still wait is due; null if no raise is waiting.</returns>
    public DateTimeOffset? RaiseIfStable(int memberCount, int completeReplicas, DateTimeOffset now)
    {
        // An even count may still include the extra replica of a slow move, so four members count as three.
        var oddMemberCount = memberCount % 2 == 0 ? memberCount - 1 : memberCount;
        var upperLimit = Math.Min(MaxReplicas, oddMemberCount);
        var newMinimum = Math.Min(completeReplicas, upperLimit);
        if (newMinimum <= MinCompleteReplicas)
        {
            return null;
        }

        if (now - lastChangeAt < QuietPeriod)
        {
            return lastChangeAt + QuietPeriod;
        }

        MinCompleteReplicas = newMinimum;
        return null;
    }
}
