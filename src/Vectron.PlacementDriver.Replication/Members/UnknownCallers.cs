using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Members;

/// <summary>
/// Logs a warning when a caller uses a member's node id with a different incarnation. The caller is either that member
/// with a new data directory, or a misconfigured node of another cluster. Such callers keep retrying, so each is
/// reported at most once a minute.
/// </summary>
internal sealed class UnknownCallers(LocalPeer local, TimeProvider time, ILogger logger)
{
    private const int MaxReported = 100;

    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private readonly Lock sync = new();
    private readonly HashSet<string> reported = new(StringComparer.Ordinal);
    private long windowStart = time.GetTimestamp();

    /// <summary>Checks the sender of a Hello request.</summary>
    /// <param name="caller">The identity that the caller claims.</param>
    /// <param name="from">Where the call comes from.</param>
    public void Notice(NodeIdentity? caller, string from)
    {
        if (caller is null
            || caller.ClusterNumber != local.ClusterNumber
            || local.Members.Find(caller.NodeId) is not { } known
            || known.Incarnation.ToString("N") == caller.Incarnation
            || !ShouldReport(caller.Incarnation))
        {
            return;
        }

        // A member that lost its directory keeps its address. A different address means a different node.
        if (PeerAddress.TryParse(caller.RaftAddress, out var address) && !address.Equals(known.Address))
        {
            TransportLog.StrangerCalls(logger, from, caller.NodeId, caller.RaftAddress, known.Address, caller.InitialMembers);
        }
        else
        {
            TransportLog.PeerReplaced(logger, caller.NodeId, known.Incarnation, caller.Incarnation);
        }
    }

    private bool ShouldReport(string incarnation)
    {
        lock (sync)
        {
            if (time.GetElapsedTime(windowStart) >= Window)
            {
                windowStart = time.GetTimestamp();
                reported.Clear();
            }

            return reported.Count < MaxReported && reported.Add(incarnation);
        }
    }
}
