using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Client.Watching;

/// <summary>Tracks the position of a watch, so that it can resume on another node, and detects gaps between messages.</summary>
internal sealed class WatchPosition(WatchRequest initialRequest)
{
    // A full snapshot arrives in one or more messages with the step Picture. While its last message is still to come,
    // this is the snapshot's revision; otherwise it is null.
    private long? partialSnapshotRevision;

    /// <summary>The request that resumes the watch from the current position.</summary>
    public WatchRequest Request { get; private set; } = initialRequest.Clone();

    /// <summary>
    /// Advances the position past a message. Returns false if the message does not follow the previous message; the
    /// next request then asks for a full snapshot.
    /// </summary>
    public bool TryAdvance(WatchResponse response)
    {
        if (!FollowsPreviousMessage(response))
        {
            ResumeWithFullSnapshot();
            return false;
        }

        var isPartialSnapshot = response.Step == WatchStep.Picture && !response.Last;
        if (isPartialSnapshot)
        {
            partialSnapshotRevision = response.Revision;
        }
        else
        {
            ResumeAfter(response.Revision, response.ClusterUid);
        }

        return true;
    }

    /// <summary>Discards an incomplete snapshot after the stream ended.</summary>
    public void DiscardPartialSnapshot()
    {
        if (partialSnapshotRevision is not null)
        {
            ResumeWithFullSnapshot();
        }
    }

    private bool FollowsPreviousMessage(WatchResponse response)
    {
        if (response.Step == WatchStep.Picture)
        {
            var continuesSnapshot = response.Revision == partialSnapshotRevision;
            return response.First || continuesSnapshot;
        }

        // No other kind of message may interrupt a snapshot.
        if (partialSnapshotRevision is not null)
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
        partialSnapshotRevision = null;
        Request = Request.Clone();
        Request.AfterRevision = revision;
        Request.ClusterUid = clusterUid;
    }
}
