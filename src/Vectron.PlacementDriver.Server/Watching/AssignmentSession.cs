using Grpc.Core;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Rpc.Workers;

namespace Vectron.PlacementDriver.Server.Watching;

/// <summary>
/// Serves one watcher of a worker's assignment list. Every message contains the whole list, and only the newest list
/// matters, so a slow watcher may skip intermediate lists.
/// </summary>
internal sealed class AssignmentSession(
    WatchFeed feed,
    AssignmentCache assignments,
    ulong workerId,
    ProgressConfirmer confirmer,
    ulong nodeId,
    IServerStreamWriter<WatchResponse> output)
{
    /// <summary>Streams the list until the watch is cancelled or the worker no longer exists.</summary>
    /// <param name="afterRevision">The revision that the watcher already has; null for none.</param>
    /// <param name="cancellationToken">Ends the watch.</param>
    /// <exception cref="RpcException">NOT_FOUND: the worker does not exist or was removed.</exception>
    /// <exception cref="OperationCanceledException">The watch was cancelled.</exception>
    public async Task RunAsync(long? afterRevision, CancellationToken cancellationToken)
    {
        const long noRevision = -1;
        var sentRevision = afterRevision ?? noRevision;
        var needsSnapshot = afterRevision is null;
        var confirmation = confirmer.ConfirmAsync(cancellationToken);
        while (true)
        {
            // A confirmation is a periodic check that this node's state is up to date; its result is null if it failed.
            // Test for its completion before reading the feed, so that the feed has everything that was confirmed.
            var hasConfirmationEnded = confirmation.IsCompleted;

            // This session needs no past steps, only the latest state and the task that signals the next change.
            var lookup = feed.FindStepsAfter(feed.LatestState.Revision);
            var worker = lookup.LatestState.Workers.GetValueOrDefault(workerId)
                ?? throw RpcStatus.NotFound(WorkerRule.NotFound(workerId));
            if (needsSnapshot || worker.AssignmentsRevision > sentRevision)
            {
                await output.WriteAsync(CreateListResponse(lookup.LatestState, worker, sentRevision, needsSnapshot), cancellationToken);
                (sentRevision, needsSnapshot) = (lookup.LatestState.Revision, false);
            }
            else if (hasConfirmationEnded)
            {
                if (await confirmation is { } elapsed)
                {
                    await output.WriteAsync(CreateProgressResponse(lookup.LatestState, elapsed), cancellationToken);
                    sentRevision = lookup.LatestState.Revision;
                }

                confirmation = confirmer.ConfirmAsync(cancellationToken);
            }
            else
            {
                await Task.WhenAny(lookup.NextStep, confirmation).WaitAsync(cancellationToken);
            }
        }
    }

    private WatchResponse CreateListResponse(PlacementSnapshot snapshot, Worker worker, long sentRevision, bool needsSnapshot)
    {
        // A list response has all the fields of a progress response, so start from a progress response.
        var response = CreateProgressResponse(snapshot, TimeSpan.Zero);
        // Picture is the protocol's name for a full snapshot.
        response.Step = needsSnapshot ? WatchStep.Picture : WatchStep.Changes;

        // The snapshot of a list has only one part, which is both the first and the last.
        (response.First, response.Last) = (needsSnapshot, needsSnapshot);
        response.FromRevision = needsSnapshot ? 0 : sentRevision;
        response.State = new StateView
        {
            Assignments = new AssignmentsView
            {
                WorkerId = workerId,
                AssignmentsEpoch = snapshot.AssignmentsEpoch,
                List = assignments.GetAssignmentsJson(snapshot, worker),
            },
        };
        return response;
    }

    private WatchResponse CreateProgressResponse(PlacementSnapshot snapshot, TimeSpan elapsed) => new()
    {
        Step = WatchStep.Progress,
        Revision = snapshot.Revision,
        ClusterUid = snapshot.Identity?.Uid ?? "",
        NodeId = nodeId,
        ClockUnixMs = snapshot.ClockUnixMs,
        ConfirmationUs = (long)elapsed.TotalMicroseconds,
    };
}
