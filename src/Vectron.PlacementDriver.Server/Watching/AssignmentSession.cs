using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Rpc.Workers;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Server.Watching;

/// <summary>
/// Serves one watcher of a worker's assignment list. Every update contains the whole list, and only the newest list
/// matters, so a slow watcher may skip intermediate lists.
/// </summary>
/// <remarks>
/// A new watcher first gets a <em>snapshot</em> message, and then a <em>changes</em> message whenever the list changes.
/// In between, periodic <em>progress</em> messages, which have no list, tell it that its list is still current.
/// </remarks>
internal sealed class AssignmentSession(
    WatchFeed feed,
    AssignmentCache assignments,
    ulong workerId,
    ProgressConfirmer confirmer,
    ulong nodeId,
    WatchOutput output)
{
    /// <summary>Streams the list until the watch is cancelled or the worker no longer exists.</summary>
    /// <param name="afterRevision">The revision that the watcher already has; null for none.</param>
    /// <param name="cancellationToken">Ends the watch.</param>
    /// <exception cref="RpcException">NOT_FOUND: the worker does not exist or was removed.</exception>
    /// <exception cref="OperationCanceledException">The watch was cancelled.</exception>
    public async Task RunAsync(long? afterRevision, CancellationToken cancellationToken)
    {
        var sentRevision = afterRevision;

        // After a pause, a confirmation checks that this node has every acknowledged write. Each success allows one
        // progress message. The result is how long the check took, or null if it failed.
        var confirmation = confirmer.WaitThenConfirmAsync(cancellationToken);
        while (true)
        {
            // Look at the confirmation before the feed. Otherwise a write could arrive between the two, and a progress
            // message would call an outdated list current.
            var hasConfirmationEnded = confirmation.IsCompleted;
            var (state, nextChange) = feed.GetLatestStateAndNextChange();
            var worker = state.Workers.GetValueOrDefault(workerId)
                ?? throw RpcStatus.NotFound(WorkerRule.NotFound(workerId));
            if (sentRevision is null)
            {
                await output.TakeTurnAsync(cancellationToken);
                await output.WritePartAsync(CreateSnapshotResponse(state, worker), cancellationToken);
                sentRevision = state.Revision;
            }
            else if (worker.AssignmentsRevision > sentRevision.Value)
            {
                await output.WriteAsync(CreateChangesResponse(state, worker, sentRevision.Value), cancellationToken);
                sentRevision = state.Revision;
            }
            else if (hasConfirmationEnded)
            {
                var durationIfConfirmed = await confirmation;
                if (durationIfConfirmed is { } duration)
                {
                    await output.WriteAsync(CreateProgressResponse(state, duration), cancellationToken);
                    sentRevision = state.Revision;
                }

                confirmation = confirmer.WaitThenConfirmAsync(cancellationToken);
            }
            else
            {
                await Task.WhenAny(nextChange, confirmation).WaitAsync(cancellationToken);
            }
        }
    }

    private WatchResponse CreateSnapshotResponse(PlacementSnapshot state, Worker worker)
    {
        // Picture is the protocol's name for a full snapshot.
        var response = CreateResponse(WatchStep.Picture, state);
        response.State = CreateListView(state, worker);

        // The snapshot of a list has only one part, which is both the first and the last.
        response.First = true;
        response.Last = true;
        return response;
    }

    private WatchResponse CreateChangesResponse(PlacementSnapshot state, Worker worker, long fromRevision)
    {
        var response = CreateResponse(WatchStep.Changes, state);
        response.State = CreateListView(state, worker);
        response.FromRevision = fromRevision;
        return response;
    }

    private WatchResponse CreateProgressResponse(PlacementSnapshot state, TimeSpan confirmationDuration)
    {
        var response = CreateResponse(WatchStep.Progress, state);
        response.ConfirmationUs = (long)confirmationDuration.TotalMicroseconds;
        return response;
    }

    private WatchResponse CreateResponse(WatchStep step, PlacementSnapshot state) => new()
    {
        Step = step,
        Revision = state.Revision,
        ClusterUid = state.Identity?.Uid ?? "",
        NodeId = nodeId,
        ClockUnixMs = state.ClockUnixMs,
    };

    private StateView CreateListView(PlacementSnapshot state, Worker worker) => new()
    {
        Assignments = new AssignmentsView
        {
            WorkerId = workerId,
            AssignmentsEpoch = state.AssignmentsEpoch,
            List = assignments.GetAssignmentsJson(state, worker),
        },
    };
}
