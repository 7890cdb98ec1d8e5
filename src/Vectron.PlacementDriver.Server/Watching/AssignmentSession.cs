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
    ProgressClock clock,
    ulong nodeId,
    IServerStreamWriter<WatchResponse> output)
{
    /// <summary>Sends until cancelled, or until there is no such worker.</summary>
    /// <param name="afterRevision">The revision that the watcher already has; null for none.</param>
    /// <param name="cancellationToken">Ends the watch.</param>
    /// <exception cref="RpcException">NOT_FOUND: the worker does not exist, or no longer does.</exception>
    /// <exception cref="OperationCanceledException">The watch was cancelled.</exception>
    public async Task RunAsync(long? afterRevision, CancellationToken cancellationToken)
    {
        var sentRevision = afterRevision ?? -1;
        var isFirst = afterRevision is null;
        var confirmation = clock.ConfirmAsync(cancellationToken);
        while (true)
        {
            var isConfirmed = confirmation.IsCompleted;
            var lookup = feed.Find(feed.Position.Revision);
            var worker = lookup.Position.Workers.GetValueOrDefault(workerId)
                ?? throw RpcStatus.NotFound(WorkerRule.NotFound(workerId));
            if (isFirst || worker.AssignmentsRevision > sentRevision)
            {
                await output.WriteAsync(List(lookup.Position, worker, sentRevision, isFirst), cancellationToken);
                (sentRevision, isFirst) = (lookup.Position.Revision, false);
            }
            else if (isConfirmed)
            {
                if (await confirmation is { } elapsed)
                {
                    await output.WriteAsync(Progress(lookup.Position, elapsed), cancellationToken);
                    sentRevision = lookup.Position.Revision;
                }

                confirmation = clock.ConfirmAsync(cancellationToken);
            }
            else
            {
                await Task.WhenAny(lookup.NextStep, confirmation).WaitAsync(cancellationToken);
            }
        }
    }

    private WatchResponse List(PlacementSnapshot snapshot, Worker worker, long sentRevision, bool isFirst)
    {
        var response = Progress(snapshot, TimeSpan.Zero);
        response.Step = isFirst ? WatchStep.Picture : WatchStep.Changes;
        (response.First, response.Last) = (isFirst, isFirst);
        response.FromRevision = isFirst ? 0 : sentRevision;
        response.State = new StateView
        {
            Assignments = new AssignmentsView
            {
                WorkerId = workerId,
                AssignmentsEpoch = snapshot.AssignmentsEpoch,
                List = assignments.ListOf(snapshot, worker),
            },
        };
        return response;
    }

    private WatchResponse Progress(PlacementSnapshot snapshot, TimeSpan elapsed) => new()
    {
        Step = WatchStep.Progress,
        Revision = snapshot.Revision,
        ClusterUid = snapshot.Identity?.Uid ?? "",
        NodeId = nodeId,
        ClockUnixMs = snapshot.ClockUnixMs,
        ConfirmationUs = (long)elapsed.TotalMicroseconds,
    };
}
