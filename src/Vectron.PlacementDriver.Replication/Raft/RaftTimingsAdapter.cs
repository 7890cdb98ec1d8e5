using DotNext.Net.Cluster.Consensus.Raft;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>Adapts our timings to DotNext's configuration interface.</summary>
internal sealed class RaftTimingsAdapter(RaftTimings timings) : IClusterMemberConfiguration
{
    /// <inheritdoc />
    public double HeartbeatThreshold => timings.HeartbeatInterval / timings.ElectionTimeoutMin;

    /// <inheritdoc />
    public ElectionTimeout ElectionTimeout { get; } = new()
    {
        LowerValue = (int)timings.ElectionTimeoutMin.TotalMilliseconds,
        UpperValue = (int)timings.ElectionTimeoutMax.TotalMilliseconds,
    };

    /// <inheritdoc />
    public bool Standby => false;

    /// <inheritdoc />
    public bool IsLeaderLeaseEnabled => false;
}
