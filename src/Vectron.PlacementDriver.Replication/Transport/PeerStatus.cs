using DotNext.Net.Cluster;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Replication.Members;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>Tracks whether a peer answers, and logs every change.</summary>
internal sealed class PeerStatus(PeerIdentity peer, ILogger logger)
{
    private int current = (int)ClusterMemberStatus.Unknown;
    private string lastRefusal = string.Empty;
    private string? lastLocalFailure;
    private bool hasLoggedSilence;
    private bool hasLoggedLookup;
    private volatile string? unansweredLookup;

    /// <summary>The status after the last call.</summary>
    public ClusterMemberStatus Current => (ClusterMemberStatus)Volatile.Read(ref current);

    /// <summary>Names the lookup if the last call failed because the name servers did; otherwise null.</summary>
    public string? UnansweredLookup => unansweredLookup;

    /// <summary>Records that the peer answered a call.</summary>
    public void RecordSuccess()
    {
        Volatile.Write(ref hasLoggedSilence, false);
        Volatile.Write(ref hasLoggedLookup, false);
        unansweredLookup = null;
        var previousStatus = ExchangeStatus(ClusterMemberStatus.Available);
        if (previousStatus != ClusterMemberStatus.Available)
        {
            TransportLog.PeerAnswers(logger, peer.NodeId, peer.Address);
        }
    }

    /// <summary>Records that a call failed. A failure that repeats is logged only once.</summary>
    public void RecordFailure(Exception failure)
    {
        _ = ExchangeStatus(ClusterMemberStatus.Unavailable);
        switch (failure)
        {
            case OperationCanceledException or ObjectDisposedException:
                // This node has given up the call, or has closed the channel of a removed member.
                break;
            case RpcException { StatusCode: StatusCode.FailedPrecondition } refusal:
                unansweredLookup = null;
                LogRefusalIfNew(refusal.Status.Detail);
                break;
            case RpcException silence:
                LogSilenceOnce(silence);
                break;
            default:
                LogLocalFailureIfNew(failure);
                break;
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

    // The name servers and the peer fail independently, so the silence of one must not hide that of the other.
    private void LogSilenceOnce(RpcException failure)
    {
        var lookup = ConnectionErrors.FindUnansweredLookup(failure);
        unansweredLookup = lookup;
        ref var hasLogged = ref lookup is null ? ref hasLoggedSilence : ref hasLoggedLookup;
        if (!Interlocked.Exchange(ref hasLogged, true))
        {
            var reason = PeerCallFailure.FindMisconfiguration(failure)
                ?? PeerCallFailure.FindTimeout(failure)
                ?? $"{failure.StatusCode}: {ConnectionErrors.GetPlainDetail(failure)}";
            TransportLog.PeerSilent(logger, peer.NodeId, peer.Address, reason);
        }
    }

    // Faults of the peer and the network arrive as RpcException, so this is a bug or an error of this node's disk.
    private void LogLocalFailureIfNew(Exception failure)
    {
        if (Interlocked.Exchange(ref lastLocalFailure, failure.Message) != failure.Message)
        {
            TransportLog.CallFailedLocally(logger, failure, peer.NodeId);
        }
    }
}
