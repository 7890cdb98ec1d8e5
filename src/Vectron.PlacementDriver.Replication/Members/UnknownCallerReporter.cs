using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Members;

/// <summary>
/// Logs a warning when a caller uses a member's node id with a different incarnation. The caller is either that member
/// with a new data directory, or a misconfigured node of another cluster. Such callers keep retrying, so each is
/// reported at most once a minute.
/// </summary>
internal sealed class UnknownCallerReporter(LocalPeer local, TimeProvider time, ILogger logger)
{
    private const int MaxReportsPerWindow = 100;

    private static readonly TimeSpan ReportWindow = TimeSpan.FromMinutes(1);

    private readonly Lock sync = new();
    private readonly HashSet<string> reportedIncarnations = new(StringComparer.Ordinal);
    private long windowStartTimestamp = time.GetTimestamp();

    /// <summary>Logs a warning if the sender of a Hello request has a member's node id but another incarnation.</summary>
    /// <param name="caller">The identity that the caller claims.</param>
    /// <param name="remoteAddress">The network address that the call comes from.</param>
    public void ReportIfUnknown(NodeIdentity? caller, string remoteAddress)
    {
        if (caller is null || caller.ClusterNumber != local.ClusterNumber)
        {
            return;
        }

        var member = local.Members.Find(caller.NodeId);
        if (member is null || member.Incarnation.ToString("N") == caller.Incarnation)
        {
            return;
        }

        if (!TryRecordReport(caller.Incarnation))
        {
            return;
        }

        var hasOtherAddress = PeerAddress.TryParse(caller.RaftAddress, out var address) && address != member.Address;
        if (hasOtherAddress)
        {
            // The caller is a misconfigured node of another cluster.
            TransportLog.StrangerCalls(logger, remoteAddress, caller.NodeId, caller.RaftAddress, member.Address, caller.InitialMembers);
        }
        else
        {
            // The caller is the member itself, which has lost its directory but kept its address.
            TransportLog.PeerReplaced(logger, caller.NodeId, member.Incarnation, caller.Incarnation);
        }
    }

    // Returns false if the current window is full, or already has a report about this incarnation.
    private bool TryRecordReport(string incarnation)
    {
        lock (sync)
        {
            if (time.GetElapsedTime(windowStartTimestamp) >= ReportWindow)
            {
                windowStartTimestamp = time.GetTimestamp();
                reportedIncarnations.Clear();
            }

            if (reportedIncarnations.Count >= MaxReportsPerWindow)
            {
                return false;
            }

            return reportedIncarnations.Add(incarnation);
        }
    }
}
