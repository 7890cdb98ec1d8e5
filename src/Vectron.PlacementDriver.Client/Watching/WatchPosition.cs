using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Client.Watching;

/// <summary>Tracks the position of a watch, so that it can resume on another node, and detects gaps between messages.</summary>
internal sealed class WatchPosition(WatchRequest initialRequest)
{
    // A full snapshot arrives in one or more Picture messages. This is true while its last message is still to come.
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
        if (!isContiguous)
        {
            ResumeWithFullSnapshot();
            return false;
        }

        ResumeAfter(response.Revision, response.ClusterUid);
        return true;
    }

    /// <summary>Discards an incomplete snapshot after the stream ended.</summary>
    public void DiscardPartialSnapshot()
    {
        if (isInPartialSnapshot)
        {
            ResumeWithFullSnapshot();
            isInPartialSnapshot = false;
        }
    }

    private bool FollowsPreviousMessage(WatchResponse response)
    {
        if (response.Step == WatchStep.Picture)
        {
            var continuesSnapshot = isInPartialSnapshot && response.Revision == Request.AfterRevision;
            return response.First || continuesSnapshot;
        }

        // No other kind of message may interrupt a snapshot.
        if (isInPartialSnapshot)
        {
            return false;
        }

        if (response.ClusterUid != Request.ClusterUid)
        {
            return false;
        }

        if (response.Step == WatchStep.Changes)
        {
            return response.FromRevision == Request.AfterRevision;
        }

        // A progress message may skip revisions in which the watched state did not change.
        return response.Revision >= Request.AfterRevision;
    }

    // Revision 0 with an empty cluster id asks the driver for a full snapshot.
    private void ResumeWithFullSnapshot() => ResumeAfter(revision: 0, clusterUid: "");

    private void ResumeAfter(long revision, string clusterUid)
    {
        Request = Request.Clone();
        Request.AfterRevision = revision;
        Request.ClusterUid = clusterUid;
    }
}
