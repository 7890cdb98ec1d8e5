using System.Globalization;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Defences.LargeReads;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Rpc.Workers;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.Server.Watching;

/// <summary>Streams the state to operators, gateways and workers.</summary>
internal sealed class WatchService(
    WatchFeed feed, IReplicationHost replication, StateReader reader, AssignmentCache assignments,
    LargeReadMiddleware largeReads, CallGate gate, TimeProvider time)
    : Protocol.Admin.V1.WatchService.WatchServiceBase
{
    private const int DefaultIntervalMs = 1_000;
    private const int MinIntervalMs = 100;
    private const int MaxIntervalMs = 60_000;

    /// <inheritdoc/>
    public override async Task Watch(
        WatchRequest request, IServerStreamWriter<WatchResponse> responseStream, ServerCallContext context)
    {
        ValidateRequest(request);
        using var linkedSource = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, gate.ClosingToken);
        try
        {
            // Begin with a linearizable read. Otherwise a node that was cut off from the others could start the stream
            // with an outdated state.
            var snapshot = await reader.ReadAsync(context);
            var output = new WatchOutput(responseStream, largeReads.Begin(context.GetHttpContext()));
            var isViewer = CallerAuthenticator.GetIdentity(context) is not { } caller
                || AccessPolicy.Viewers.HasFlag(caller.Role);
            await RunAsync(request, isViewer, FindResumeRevision(request, snapshot), output, linkedSource.Token);
        }
        catch (OperationCanceledException) when (gate.ClosingToken.IsCancellationRequested)
        {
            throw CallGate.CreateStoppingException();
        }
    }

    private Task RunAsync(
        WatchRequest request, bool isViewer, long? resumeRevision, WatchOutput output,
        CancellationToken cancellationToken)
    {
        var intervalMs = request.ProgressIntervalMs == 0 ? DefaultIntervalMs : request.ProgressIntervalMs;
        var confirmer = new ProgressConfirmer(replication, time, TimeSpan.FromMilliseconds(intervalMs));
        var nodeId = replication.Status.NodeId;
        if (request.Kind == WatchKind.Assignments)
        {
            var assignmentSession = new AssignmentSession(
                feed, assignments, request.WorkerId, confirmer, nodeId, output);
            return assignmentSession.RunAsync(resumeRevision, cancellationToken);
        }

        var view = new WatchView(request.Kind, request.Collection, request.WorkerId)
        {
            ShowsHealth = request.ShardHealth,
            SkipsSoundShards = request.SkipSoundShards,
            ShowsSizes = request.Sizes,
            ShowsRules = request.Rules,
            HidesDriver = !isViewer,
        };
        var session = new WatchSession(feed, view, confirmer, nodeId, () => replication.NowUnixMs, output);
        return session.RunAsync(resumeRevision, cancellationToken);
    }

    private static long? FindResumeRevision(WatchRequest request, PlacementSnapshot snapshot)
    {
        var isKnownRevision = request.AfterRevision > 0 && request.AfterRevision <= snapshot.Revision;
        var isSameCluster = request.ClusterUid == snapshot.Identity?.Uid;
        return isKnownRevision && isSameCluster ? request.AfterRevision : null;
    }

    private static void ValidateRequest(WatchRequest request)
    {
        var validator = new RequestValidator();
        var namesWorker = request.WorkerId != 0;
        var namesCollection = request.Collection.Length > 0;
        switch (request.Kind)
        {
            case WatchKind.Routes when namesWorker:
                validator.AddError($"worker_id {request.WorkerId} must be 0: routes are not filtered by worker");
                break;
            case WatchKind.Assignments when !namesWorker || namesCollection:
                validator.AddError(
                    "assignments are watched for one worker: "
                    + "worker_id must be at least 1, and collection must be empty");
                break;
            case WatchKind.Everything or WatchKind.Routes or WatchKind.Assignments:
                break;
            default:
                validator.AddError($"kind {(int)request.Kind} is unknown");
                break;
        }

        validator.AddError(TextRule.Validate("collection", request.Collection));
        validator.RequireNonNegative("after_revision", request.AfterRevision);
        var hasCustomInterval = request.ProgressIntervalMs != 0;
        var isIntervalInRange = request.ProgressIntervalMs is >= MinIntervalMs and <= MaxIntervalMs;
        if (hasCustomInterval && !isIntervalInRange)
        {
            validator.AddError(string.Create(
                CultureInfo.InvariantCulture,
                $"progress_interval_ms {request.ProgressIntervalMs} must be 0 or from {MinIntervalMs} to {MaxIntervalMs}"));
        }

        validator.EnsureValid();
    }
}
