using System.Globalization;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Client.Workers;

/// <summary>
/// The part of a worker process that talks to the driver. It registers, sends heartbeats and passes assignments to the
/// callbacks. It also watches the driver, and sends a heartbeat early when its assignments change. Assignments are
/// taken only from heartbeat responses, never from the watch.
/// </summary>
/// <remarks>
/// Unless the worker is search-only, it sends a heartbeat every second for 15 s after its list has changed, or after it
/// has reported another leader or other members for one of its shards. Each step of a move waits for such reports.
/// </remarks>
public sealed class PlacementWorker
{
    private const string SearchOnlyCapability = "search_only";

    private static readonly TimeSpan RegistrationRetryDelay = TimeSpan.FromSeconds(1);

    private readonly PlacementDriverClient client;
    private readonly WorkerCallbacks callbacks;
    private readonly HeartbeatPace pace;

    // The highest assignments epoch of any heartbeat response so far.
    private ulong newestEpoch;

    // The last assignment list that the Apply callback took without an error.
    private string appliedAssignmentsJson = "";

    // The node id of each shard in that list.
    private Dictionary<ulong, ulong> nodeIdsByShardId = [];

    /// <summary>Prepares a worker; nothing is sent before <see cref="RunAsync"/>.</summary>
    /// <param name="client">The client to call the driver with; must outlive this worker.</param>
    /// <param name="callbacks">What this worker reports, and how it applies assignments.</param>
    /// <param name="interval">
    /// The longest time between two heartbeats, more than 0; null for the 5 s that the driver expects.
    /// </param>
    public PlacementWorker(PlacementDriverClient client, WorkerCallbacks callbacks, TimeSpan? interval = null)
    {
        this.client = client;
        this.callbacks = callbacks;
        var usualInterval = interval ?? TimeSpan.FromSeconds(5);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(usualInterval, TimeSpan.Zero, nameof(interval));
        pace = new HeartbeatPace(client.Time, usualInterval);
    }

    /// <summary>The id that the driver assigned; 0 before the registration.</summary>
    public ulong WorkerId { get; private set; }

    /// <summary>
    /// Registers and sends heartbeats until cancelled. Keeps retrying while the driver is unavailable.
    /// </summary>
    /// <exception cref="PlacementDriverException">The driver refuses the registration as invalid.</exception>
    /// <exception cref="OperationCanceledException">The caller cancelled.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await RegisterAsync(cancellationToken).ConfigureAwait(false);
        using var assignmentsChanged = new SemaphoreSlim(0);
        using var stopSource = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var watchTask = SignalAssignmentChangesAsync(assignmentsChanged, stopSource.Token);
        try
        {
            while (true)
            {
                await SendHeartbeatAndApplyAnswerAsync(cancellationToken).ConfigureAwait(false);
                await WaitForNextHeartbeatAsync(assignmentsChanged, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception failure)
            when (failure is not OperationCanceledException && cancellationToken.IsCancellationRequested)
        {
            // A callback may fail because its process is stopping. The caller must still see an ordinary cancellation.
            throw new OperationCanceledException(failure.Message, failure, cancellationToken);
        }
        finally
        {
            await stopSource.CancelAsync().ConfigureAwait(false);
            await watchTask.ConfigureAwait(false);
        }
    }

    private async Task RegisterAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                var request = callbacks.Describe();
                pace.IsSearchOnly = request.Capabilities.Contains(SearchOnlyCapability);
                var answer = await client.RegisterWorkerAsync(request, call: null, cancellationToken)
                    .ConfigureAwait(false);
                WorkerId = ulong.Parse(answer.Value.WorkerId, CultureInfo.InvariantCulture);
                return;
            }
            catch (PlacementDriverException failure) when (IsOutage(failure))
            {
                await Task.Delay(RegistrationRetryDelay, client.Time, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private static bool IsOutage(PlacementDriverException failure) =>
        failure.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded or StatusCode.Internal;

    private async Task SendHeartbeatAndApplyAnswerAsync(CancellationToken cancellationToken)
    {
        var startedAt = client.Time.GetTimestamp();
        var heartbeat = callbacks.Report().Clone();
        heartbeat.WorkerId = WorkerId.ToString(CultureInfo.InvariantCulture);
        heartbeat.Timestamp = client.Time.GetUtcNow().ToUnixTimeSeconds();
        AddNodeIds(heartbeat);
        pace.NoteHeartbeat(heartbeat, startedAt);
        HeartbeatResponse response;
        try
        {
            var answer = await client.HeartbeatAsync(heartbeat, call: null, cancellationToken).ConfigureAwait(false);
            response = answer.Value;
        }
        catch (PlacementDriverException refusal)
            when (refusal.StatusCode is StatusCode.Unauthenticated or StatusCode.PermissionDenied)
        {
            callbacks.Refused(refusal.Message);
            return;
        }
        catch (PlacementDriverException)
        {
            // The next heartbeat reports everything again.
            return;
        }

        if (!response.Ok)
        {
            callbacks.Refused(response.Message);
            return;
        }

        // Ignore outdated responses.
        if (response.AssignmentsEpoch < newestEpoch)
        {
            return;
        }

        newestEpoch = response.AssignmentsEpoch;

        // Only a refusal has an error text in Message. A successful response has the assignment list there.
        var assignmentsJson = response.Message;
        if (assignmentsJson != appliedAssignmentsJson)
        {
            await ApplyAsync(assignmentsJson, [.. heartbeat.RunningShards], cancellationToken).ConfigureAwait(false);
        }
    }

    // Until Apply has succeeded, the old copy may still run. Its reports must not pass for those of the new replica.
    private void AddNodeIds(HeartbeatRequest heartbeat)
    {
        ulong[] reportedShardIds = [.. heartbeat.ShardNodes.Select(node => node.ShardId)];
        foreach (var shardId in heartbeat.RunningShards.Except(reportedShardIds))
        {
            if (nodeIdsByShardId.TryGetValue(shardId, out var nodeId) && nodeId != WorkerId)
            {
                heartbeat.ShardNodes.Add(new ShardNodeInfo { ShardId = shardId, NodeId = nodeId });
            }
        }
    }

    private async Task ApplyAsync(string json, HashSet<ulong> runningShardIds, CancellationToken cancellationToken)
    {
        try
        {
            var assignments = AssignmentsReader.Read(json, WorkerId);
            if (assignments.IsEmpty)
            {
                // Workers must ignore an empty list. Applying it would stop every replica.
                return;
            }

            await callbacks.Apply(assignments, cancellationToken).ConfigureAwait(false);
            appliedAssignmentsJson = json;
            nodeIdsByShardId = assignments.ToDictionary(
                shard => shard.ShardId, shard => GetNodeIdAfterApply(shard, runningShardIds.Contains(shard.ShardId)));
        }
#pragma warning disable CA1031 // Heartbeats must continue, or the worker would be considered dead. The callback is retried later.
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
#pragma warning restore CA1031
        {
            // The Refused callback reports these failures too, not only refused heartbeats.
            callbacks.Refused($"applying the assignments failed and will be retried after the next heartbeat: {failure.Message}");
        }

        // Only now, because starting replicas can take longer than the worker hurries.
        pace.NoteList(json);
    }

    // A running copy keeps its id unless it was erased, and no replica goes back to a lower id.
    private ulong GetNodeIdAfterApply(ShardAssignment shard, bool wasRunning)
    {
        if (!nodeIdsByShardId.TryGetValue(shard.ShardId, out var formerId))
        {
            return shard.NodeId;
        }

        return wasRunning && !shard.MayErase ? formerId : Math.Max(shard.NodeId, formerId);
    }

    private async Task WaitForNextHeartbeatAsync(SemaphoreSlim assignmentsChanged, CancellationToken cancellationToken)
    {
        using var linkedSource = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var changeTask = assignmentsChanged.WaitAsync(linkedSource.Token);
        await Task.WhenAny(changeTask, WaitUntilDueAsync(linkedSource.Token)).ConfigureAwait(false);

        // End the wait that is still running.
        await linkedSource.CancelAsync().ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
    }

    // A timer can fire a moment early, and a hurried heartbeat would then repeat the last one's timestamp.
    private async Task WaitUntilDueAsync(CancellationToken cancellationToken)
    {
        for (var remaining = pace.GetRemaining(); remaining > TimeSpan.Zero; remaining = pace.GetRemaining())
        {
            var delay = TimeSpan.FromMilliseconds(Math.Ceiling(remaining.TotalMilliseconds));
            await Task.Delay(delay, client.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    // The watch only triggers an early heartbeat. Its content is not used.
    private async Task SignalAssignmentChangesAsync(
        SemaphoreSlim assignmentsChanged, CancellationToken cancellationToken)
    {
        try
        {
            var request = new WatchRequest { Kind = WatchKind.Assignments, WorkerId = WorkerId };

            // Refusals are ignored here, because the heartbeats already report refused credentials.
            var responses = client.KeepWatchingAsync(
                request, onRefusedAndRetrying: _ => { }, onNodeFailed: null, cancellationToken);
            await foreach (var response in responses.ConfigureAwait(false))
            {
                var isAlreadySignalled = assignmentsChanged.CurrentCount > 0;
                if (response.Step == WatchStep.Changes && !isAlreadySignalled)
                {
                    assignmentsChanged.Release();
                }
            }
        }
        catch (Exception exception) when (exception is OperationCanceledException or PlacementDriverException)
        {
            // Without the watch, heartbeats continue at their normal interval.
        }
        catch (Exception) when (cancellationToken.IsCancellationRequested)
        {
            // The worker is stopping, so the failure no longer matters.
        }
    }
}
