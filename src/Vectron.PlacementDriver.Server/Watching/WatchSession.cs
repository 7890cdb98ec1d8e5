using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.StateMachine.State;
using MessageKind = Vectron.PlacementDriver.Protocol.Admin.V1.WatchStep;

namespace Vectron.PlacementDriver.Server.Watching;

/// <summary>
/// Serves one watcher, which reads the feed at its own pace. Each step in the feed holds the changes of one log entry.
/// The watcher gets three kinds of message: Picture is a part of a full snapshot, Changes carries one step, and
/// Progress confirms that the watcher is up to date.
/// </summary>
internal sealed class WatchSession(
    WatchFeed feed, WatchView view, ProgressConfirmer confirmer, ulong nodeId, Func<long> getNowUnixMs,
    WatchOutput output)
{
    // This revision is older than any in the feed, so a watcher that starts from it first gets a snapshot.
    private const long NoRevision = -1;

    // How far this session has read the feed.
    private long readRevision;

    // The revision of the last message. It is behind readRevision if the later steps had nothing for this watcher.
    private long sentRevision;

    /// <summary>Streams the state and its changes until the watch is cancelled.</summary>
    /// <param name="afterRevision">The revision that the watcher already has; null for none.</param>
    /// <param name="cancellationToken">Ends the watch.</param>
    /// <exception cref="OperationCanceledException">The watch was cancelled.</exception>
    public async Task RunAsync(long? afterRevision, CancellationToken cancellationToken)
    {
        readRevision = afterRevision ?? NoRevision;
        sentRevision = readRevision;

        // A confirmation checks that this node has every acknowledged write.
        var confirmation = confirmer.WaitThenConfirmAsync(cancellationToken);
        while (true)
        {
            // Look at the confirmation before the feed. In the other order, this could happen: the feed has no new
            // step, then this node applies an acknowledged write, and then the confirmation ends. Progress would tell
            // the watcher that it is up to date, although it lacks that write.
            var hasConfirmationEnded = confirmation.IsCompleted;
            var lookup = feed.FindStepsAfter(readRevision);
            if (lookup.NeedsSnapshot)
            {
                await SendSnapshotAsync(cancellationToken);
            }
            else if (!lookup.Steps.IsEmpty)
            {
                await SendChangesAsync(lookup.Steps, cancellationToken);
            }
            else if (hasConfirmationEnded)
            {
                var durationIfConfirmed = await confirmation;
                if (durationIfConfirmed is { } duration)
                {
                    await SendProgressAsync(lookup.LatestState, duration, cancellationToken);
                }

                confirmation = confirmer.WaitThenConfirmAsync(cancellationToken);
            }
            else
            {
                await Task.WhenAny(lookup.NextStep, confirmation).WaitAsync(cancellationToken);
            }
        }
    }

    private async Task SendSnapshotAsync(CancellationToken cancellationToken)
    {
        await output.TakeTurnAsync(cancellationToken);
        var snapshot = feed.LatestState;

        // The state's own clock stands still while nothing is written, for example while all workers are silent.
        var nowUnixMs = getNowUnixMs();
        var isFirst = true;
        foreach (var part in view.GetSnapshotParts(snapshot))
        {
            // No variable holds the message, so that a watcher keeps nothing large while it waits for its next turn.
            await output.WritePartAsync(
                new WatchResponse
                {
                    Step = MessageKind.Picture,
                    Revision = snapshot.Revision,
                    First = isFirst,
                    Last = part.IsLast,
                    ClusterUid = GetClusterUid(snapshot),
                    NodeId = nodeId,
                    ClockUnixMs = nowUnixMs,
                    State = part.Build(),
                },
                cancellationToken);
            isFirst = false;
            if (!part.IsLast)
            {
                await output.TakeTurnAsync(cancellationToken);
            }
        }

        readRevision = snapshot.Revision;
        sentRevision = snapshot.Revision;
    }

    private async Task SendChangesAsync(ImmutableArray<FeedStep> steps, CancellationToken cancellationToken)
    {
        foreach (var step in steps)
        {
            readRevision = step.Changes.Revision;
            if (step.GetChangesFor(view) is not { } visibleChanges)
            {
                continue;
            }

            var response = new WatchResponse
            {
                Step = MessageKind.Changes,
                FromRevision = sentRevision,
                Revision = step.Changes.Revision,
                ClusterUid = GetClusterUid(feed.LatestState),
                NodeId = nodeId,
                State = visibleChanges,
            };
            await output.WriteAsync(response, cancellationToken);
            sentRevision = step.Changes.Revision;
        }
    }

    private async Task SendProgressAsync(
        PlacementSnapshot snapshot, TimeSpan confirmationDuration, CancellationToken cancellationToken)
    {
        var response = new WatchResponse
        {
            Step = MessageKind.Progress,
            Revision = snapshot.Revision,
            ClusterUid = GetClusterUid(snapshot),
            NodeId = nodeId,
            ClockUnixMs = getNowUnixMs(),
            ConfirmationUs = (long)confirmationDuration.TotalMicroseconds,
        };
        await output.WriteAsync(response, cancellationToken);
        readRevision = snapshot.Revision;
        sentRevision = snapshot.Revision;
    }

    private static string GetClusterUid(PlacementSnapshot snapshot) => snapshot.Identity?.Uid ?? "";
}
