namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>
/// The minimum number of live, complete replicas that the driver must keep for a shard. The minimum falls as soon as a
/// replica is lost, and rises only while the shard's membership is stable.
/// </summary>
internal sealed class RedundancyFloor
{
    private static readonly TimeSpan QuietPeriod = TimeSpan.FromMinutes(5);

    private DateTimeOffset lastChangeAt;

    /// <summary>The minimum number of complete replicas that must remain after a removal.</summary>
    public int MinCompleteReplicas { get; private set; }

    /// <summary>
    /// The replication factor that an operator has set; unlimited until then. The minimum never exceeds it.
    /// </summary>
    public int OperatorReplicationFactor { get; private set; } = int.MaxValue;

    /// <summary>Records a new replication factor.</summary>
    public void RecordFactorChange(int replicationFactor)
    {
        OperatorReplicationFactor = replicationFactor;
        MinCompleteReplicas = Math.Min(MinCompleteReplicas, replicationFactor);
    }

    /// <summary>Records a membership change.</summary>
    public void RecordMembershipChange(DateTimeOffset now) => lastChangeAt = now;

    /// <summary>Lowers the minimum after a replica has stopped, lost its data or been removed.</summary>
    public void RecordReplicaLoss(int completeReplicas) =>
        MinCompleteReplicas = Math.Min(MinCompleteReplicas, completeReplicas);

    /// <summary>
    /// Raises the minimum to the number of complete replicas. The extra replica of a move must not count, so the raise
    /// waits until the membership has been stable for <see cref="QuietPeriod"/>.
    /// </summary>
    /// <returns>When to call again; null if the minimum is now up to date.</returns>
    public DateTimeOffset? RaiseIfStable(int memberCount, int completeReplicas, DateTimeOffset now)
    {
        // A slow move can outlast that period, so an even count is taken to include an extra replica: 4 counts as 3.
        var oddMemberCount = memberCount % 2 == 0 ? memberCount - 1 : memberCount;
        var upperLimit = Math.Min(OperatorReplicationFactor, oddMemberCount);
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
