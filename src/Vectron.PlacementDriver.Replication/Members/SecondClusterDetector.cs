using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Members;

/// <summary>
/// Notices that this node has founded an empty cluster, although a running cluster counts it as a member. That happens
/// when a node loses its data directory, and its -initial-members name no other node.
/// </summary>
internal sealed class SecondClusterDetector(LocalPeer local, TimeProvider time)
{
    /// <summary>How long a call of the other cluster counts. Each of its nodes calls every few seconds.</summary>
    public static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(15);

    private volatile ForeignCall? lastCall;

    /// <summary>Tells whether this node's own cluster is known to be unused. A used cluster always serves.</summary>
    public Func<bool> IsOwnClusterUnused { get; set; } = () => false;

    /// <summary>Whether this node must refuse its clients now.</summary>
    public bool IsDetected =>
        lastCall is { } call && time.GetElapsedTime(call.Timestamp) < MaxSilence && IsOwnClusterUnused();

    /// <summary>What clients and peers are told while <see cref="IsDetected"/>.</summary>
    public string Reason { get; } =
        $"node {local.Identity.NodeId} has founded a second, empty cluster, but its former cluster still runs and "
        + "calls it. Stop this node, list all members in its -initial-members, and start it with an empty data "
        + "directory. If the new cluster is intended, stop the old nodes instead";

    /// <summary>Records a call whose certificate and cluster number have been accepted.</summary>
    /// <returns>Whether the call comes from the cluster that this node should belong to.</returns>
    public bool RecordCall(PeerCaller caller, bool isFromLeader)
    {
        if (!IsFromFormerCluster(caller))
        {
            return false;
        }

        // Only a leader proves that the other cluster has kept a majority. The last node of a lost cluster calls too,
        // and must not block the restore. After that proof, any of its nodes counts, so that an outage changes nothing.
        var hasSeenLeader = isFromLeader || caller.ClusterUid == lastCall?.ClusterUid;
        if (!hasSeenLeader)
        {
            return false;
        }

        lastCall = new ForeignCall(caller.ClusterUid, time.GetTimestamp());
        return true;
    }

    private bool IsFromFormerCluster(PeerCaller caller)
    {
        var self = local.Identity;
        var expectsOtherDirectory = caller.ToNodeId == self.NodeId && caller.ToIncarnation != self.Incarnation;

        // A node that is not admitted has founded nothing. It waits to be readmitted.
        if (!expectsOtherDirectory || !local.IsAdmitted)
        {
            return false;
        }

        var isFellowMember = local.Members.Find(caller.FromNodeId)?.Incarnation == caller.FromIncarnation;
        var namesOtherCluster = caller.ClusterUid.Length > 0 && caller.ClusterUid != local.ClusterUid;
        return namesOtherCluster && !isFellowMember;
    }

    private sealed record ForeignCall(string ClusterUid, long Timestamp);
}
