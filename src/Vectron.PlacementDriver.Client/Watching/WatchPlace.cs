using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Client.Watching;

/// <summary>Tracks the position of a watch, so that another node can continue from there, and detects gaps between messages.</summary>
internal sealed class WatchPlace(WatchRequest first)
{
    private bool isInPartialSnapshot;

    /// <summary>The request for the next node.</summary>
    public WatchRequest Request { get; private set; } = first.Clone();

    /// <summary>
    /// Returns whether a message continues from the previous message. If not, the next request asks for a snapshot.
    /// </summary>
    public bool TryAdvance(WatchResponse response)
    {
        var isContiguous = response.Step switch
        {
            WatchStep.Picture => response.First || (isInPartialSnapshot && response.Revision == Request.AfterRevision),
            WatchStep.Changes => !isInPartialSnapshot && response.FromRevision == Request.AfterRevision && IsSameCluster(response),
            _ => !isInPartialSnapshot && response.Revision >= Request.AfterRevision && IsSameCluster(response),
        };
        isInPartialSnapshot = response.Step == WatchStep.Picture && !response.Last;
        Request = Request.Clone();
        (Request.AfterRevision, Request.ClusterUid) = isContiguous ? (response.Revision, response.ClusterUid) : (0, "");
        return isContiguous;
    }

    /// <summary>Discards an incomplete snapshot after the stream ended.</summary>
    public void DiscardPartialSnapshot()
    {
        if (isInPartialSnapshot)
        {
            Request = Request.Clone();
            (Request.AfterRevision, Request.ClusterUid, isInPartialSnapshot) = (0, "", false);
        }
    }

    private bool IsSameCluster(WatchResponse response) => response.ClusterUid == Request.ClusterUid;
}
