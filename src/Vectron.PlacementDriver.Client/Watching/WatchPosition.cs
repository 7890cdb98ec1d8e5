using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Client.Watching;

/// <summary>Tracks the position of a watch, so that it can resume on another node, and detects gaps between messages.</summary>
internal sealed class WatchPosition(WatchRequest initialRequest)
{
    private bool isInPartialSnapshot;

    /// <summary>The request that resumes the watch from the current position.</summary>
    public WatchRequest Request { get; private set; } = initialRequest.Clone();

    /// <summary>
    /// Advances the position past a message. Returns false if the message does not follow the previous message; the
    /// next request then asks for a full snapshot.
    /// </summary>
    public bool TryAdvance(WatchResponse response)
    {
        var isContiguous = FollowsPreviousMessage(response);
        isInPartialSnapshot = response.Step == WatchStep.Picture && !response.Last;
        Request = Request.Clone();

        // Revision 0 with an empty cluster id asks the driver for a full snapshot.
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

    private bool FollowsPreviousMessage(WatchResponse response)
    {
        // A Picture message is one part of a full snapshot.
        if (response.Step == WatchStep.Picture)
        {
            var continuesSnapshot = isInPartialSnapshot && response.Revision == Request.AfterRevision;
            return response.First || continuesSnapshot;
        }

        // Changes must start exactly at the current revision. A progress message may also have a later revision.
        var fitsRevision = response.Step == WatchStep.Changes
            ? response.FromRevision == Request.AfterRevision
            : response.Revision >= Request.AfterRevision;
        return !isInPartialSnapshot && fitsRevision && response.ClusterUid == Request.ClusterUid;
    }
}
