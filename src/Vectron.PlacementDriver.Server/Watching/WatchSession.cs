using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Watching;

/// <summary>
/// Serves one watcher, which reads from the feed at its own pace. The session stores only the watcher's current
/// revision.
/// </summary>
internal sealed class WatchSession(
    WatchFeed feed, WatchView view, ProgressConfirmer confirmer, ulong nodeId, IServerStreamWriter<WatchResponse> output)
{
    // The last revision that was sent. The session may already have read later revisions that contained nothing for
    // this watcher.
    private long sentRevision;

    /// <summary>Streams the state and its changes until the watch is cancelled.</summary>
    /// <param name="afterRevision">The revision that the watcher already has; null for none.</param>
    /// <param name="cancellationToken">Ends the watch.</param>
    /// <exception cref="OperationCanceledException">The watch was cancelled.</exception>
    public async Task RunAsync(long? afterRevision, CancellationToken cancellationToken)
    {
        // This revision is older than any in the feed, so a new watcher first gets a snapshot.
        const long noRevision = -1;
        var revision = sentRevision = afterRevision ?? noRevision;
        var confirmation = confirmer.ConfirmAsync(cancellationToken);
        while (true)
        {
            // A confirmation is a periodic check that this node's state is up to date; its result is null if it failed.
            // Test for its completion before reading the feed, so that the feed has everything that was confirmed.
            var hasConfirmationEnded = confirmation.IsCompleted;
            var lookup = feed.FindStepsAfter(revision);
            if (lookup.NeedsSnapshot)
            {
                revision = await SendSnapshotAsync(lookup.LatestState, cancellationToken);
            }
            else if (!lookup.Steps.IsEmpty)
            {
                revision = await SendChangesAsync(lookup.Steps, cancellationToken);
            }
            else if (hasConfirmationEnded)
            {
                if (await confirmation is { } elapsed)
                {
                    revision = await SendProgressAsync(lookup.LatestState, elapsed, cancellationToken);
                }

                confirmation = confirmer.ConfirmAsync(cancellationToken);
            }
            else
            {
                await Task.WhenAny(lookup.NextStep, confirmation).WaitAsync(cancellationToken);
            }
        }
    }

    private async Task<long> SendSnapshotAsync(PlacementSnapshot snapshot, CancellationToken cancellationToken)
    {
        // Each part is sent only once the next part is known, because the last part must be flagged.
        WatchResponse? part = null;
        foreach (var state in view.GetSnapshotParts(snapshot))
        {
            if (part is not null)
            {
                await output.WriteAsync(part, cancellationToken);
            }

            part = new WatchResponse
            {
                // A Picture message is one part of a full snapshot.
                Step = WatchStep.Picture,
                Revision = snapshot.Revision,
                First = part is null,
                ClusterUid = GetClusterUid(snapshot),
                NodeId = nodeId,
                ClockUnixMs = snapshot.ClockUnixMs,
                State = state,
            };
        }

        part!.Last = true;
        await output.WriteAsync(part, cancellationToken);
        return sentRevision = snapshot.Revision;
    }

    private async Task<long> SendChangesAsync(ImmutableArray<WatchedStep> steps, CancellationToken cancellationToken)
    {
        foreach (var step in steps)
        {
            if (step.GetChangesFor(view) is { } state)
            {
                await output.WriteAsync(
                    new WatchResponse
                    {
                        Step = WatchStep.Changes,
                        FromRevision = sentRevision,
                        Revision = step.Changes.Revision,
                        ClusterUid = GetClusterUid(feed.LatestState),
                        NodeId = nodeId,
                        State = state,
                    },
                    cancellationToken);
                sentRevision = step.Changes.Revision;
            }
        }

        return steps[^1].Changes.Revision;
    }

    private async Task<long> SendProgressAsync(PlacementSnapshot snapshot, TimeSpan elapsed, CancellationToken cancellationToken)
    {
        await output.WriteAsync(
            new WatchResponse
            {
                Step = WatchStep.Progress,
                Revision = snapshot.Revision,
                ClusterUid = GetClusterUid(snapshot),
                NodeId = nodeId,
                ClockUnixMs = snapshot.ClockUnixMs,
                ConfirmationUs = (long)elapsed.TotalMicroseconds,
            },
            cancellationToken);
        return sentRevision = snapshot.Revision;
    }

    private static string GetClusterUid(PlacementSnapshot snapshot) => snapshot.Identity?.Uid ?? "";
}
