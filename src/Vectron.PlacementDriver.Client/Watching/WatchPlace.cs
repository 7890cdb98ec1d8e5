using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Client.Watching;

/// <summary>Tracks the position of a watch, so that another node can continue from there, and detects gaps between messages.</summary>
internal sealed class WatchPlace(WatchRequest first)
{
    private bool inPicture;

    /// <summary>The request for the next node.</summary>
    public WatchRequest Request { get; private set; } = first.Clone();

    /// <summary>
    /// Returns whether a message continues from the previous message. If not, the next request asks for a snapshot.
    /// </summary>
    public bool Take(WatchResponse response)
    {
        var follows = response.Step switch
        {
            WatchStep.Picture => response.First || (inPicture && response.Revision == Request.AfterRevision),
            WatchStep.Changes => !inPicture && response.FromRevision == Request.AfterRevision && IsSameCluster(response),
            _ => !inPicture && response.Revision >= Request.AfterRevision && IsSameCluster(response),
        };
        inPicture = response.Step == WatchStep.Picture && !response.Last;
        Request = Request.Clone();
        (Request.AfterRevision, Request.ClusterUid) = follows ? (response.Revision, response.ClusterUid) : (0, "");
        return follows;
    }

    /// <summary>Discards an incomplete snapshot after the stream ended.</summary>
    public void DiscardPartialSnapshot()
    {
        if (inPicture)
        {
            Request = Request.Clone();
            (Request.AfterRevision, Request.ClusterUid, inPicture) = (0, "", false);
        }
    }

    private bool IsSameCluster(WatchResponse response) => response.ClusterUid == Request.ClusterUid;
}
