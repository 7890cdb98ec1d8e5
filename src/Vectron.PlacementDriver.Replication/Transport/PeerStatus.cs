using DotNext.Net.Cluster;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Members;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>Tracks whether a peer answers, and logs every change.</summary>
internal sealed class PeerStatus(PeerIdentity peer, ILogger logger)
{
    private int current = (int)ClusterMemberStatus.Unknown;
    private string lastRefusal = string.Empty;

    /// <summary>The status after the last call.</summary>
    public ClusterMemberStatus Current => (ClusterMemberStatus)Volatile.Read(ref current);

    /// <summary>Records that the peer answered a call.</summary>
    public void RecordSuccess()
    {
        var previousStatus = ExchangeStatus(ClusterMemberStatus.Available);
        if (previousStatus != ClusterMemberStatus.Available)
        {
            TransportLog.PeerAnswers(logger, peer.NodeId, peer.Address);
        }
    }

    /// <summary>Records that a call failed.</summary>
    public void RecordFailure(Exception failure)
    {
        var previousStatus = ExchangeStatus(ClusterMemberStatus.Unavailable);
        if (failure is RpcException { StatusCode: StatusCode.FailedPrecondition } refusal)
        {
            LogRefusalIfNew(refusal.Status.Detail);
            return;
        }

        var hasChanged = previousStatus != ClusterMemberStatus.Unavailable;
        if (hasChanged && failure is not OperationCanceledException)
        {
            TransportLog.PeerSilent(logger, peer.NodeId, peer.Address, Describe(failure));
        }
    }

    private ClusterMemberStatus ExchangeStatus(ClusterMemberStatus newStatus) =>
        (ClusterMemberStatus)Interlocked.Exchange(ref current, (int)newStatus);

    private void LogRefusalIfNew(string reason)
    {
        var previousReason = Interlocked.Exchange(ref lastRefusal, reason);
        if (reason != previousReason)
        {
            TransportLog.PeerRefuses(logger, peer.NodeId, peer.Address, reason);
        }
    }

    private static string Describe(Exception failure)
    {
        if (failure is not RpcException rpc)
        {
            return failure.Message;
        }

        return PeerCallFailure.FindMisconfiguration(rpc) ?? $"{rpc.StatusCode}: {rpc.Status.Detail}";
    }
}
