using Vectron.PlacementDriver.Client.Calls;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Client;

/// <content>Calls that manage the life cycle of individual workers.</content>
public sealed partial class PlacementDriverAdmin
{
    /// <summary>Stops draining a worker, so that it keeps its replicas. The call carries an idempotency key.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<UndrainWorkerResponse>> UndrainWorkerAsync(
        UndrainWorkerRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(WorkerService.WorkerServiceClient.UndrainWorker),
            CallKind.Write,
            static (node, message, options) => node.Workers.UndrainWorkerAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>
    /// Sets the maintenance mode of a worker, for example for a planned restart. The call carries an idempotency key.
    /// </summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<SetMaintenanceResponse>> SetMaintenanceAsync(
        SetMaintenanceRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(WorkerService.WorkerServiceClient.SetMaintenance),
            CallKind.Write,
            static (node, message, options) => node.Workers.SetMaintenanceAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>
    /// Declares that a worker's disk is permanently lost, so that its id is never used again. The call carries an
    /// idempotency key.
    /// </summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<DeclareDiskLostResponse>> DeclareDiskLostAsync(
        DeclareDiskLostRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(WorkerService.WorkerServiceClient.DeclareDiskLost),
            CallKind.Write,
            static (node, message, options) => node.Workers.DeclareDiskLostAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>
    /// Drains workers together, and has their ids retired once they are empty. The call carries an idempotency key.
    /// </summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<DecommissionWorkersResponse>> DecommissionWorkersAsync(
        DecommissionWorkersRequest request,
        PlacementCallOptions? call = null,
        CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(WorkerService.WorkerServiceClient.DecommissionWorkers),
            CallKind.Write,
            static (node, message, options) => node.Workers.DecommissionWorkersAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>
    /// Declares that a worker which is refused for no longer announcing <c>has_data</c> still has its data, so that it
    /// may register again. The call carries an idempotency key.
    /// </summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<DeclareDiskSoundResponse>> DeclareDiskSoundAsync(
        DeclareDiskSoundRequest request,
        PlacementCallOptions? call = null,
        CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(WorkerService.WorkerServiceClient.DeclareDiskSound),
            CallKind.Write,
            static (node, message, options) => node.Workers.DeclareDiskSoundAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Lists workers with all known details, one page at a time.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<DescribeWorkersResponse>> DescribeWorkersAsync(
        DescribeWorkersRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(WorkerService.WorkerServiceClient.DescribeWorkers),
            CallKind.Read,
            static (node, message, options) => node.Workers.DescribeWorkersAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Lists the shard copies of one collection or one worker, one page at a time.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<DescribeCopiesResponse>> DescribeCopiesAsync(
        DescribeCopiesRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(WorkerService.WorkerServiceClient.DescribeCopies),
            CallKind.Read,
            static (node, message, options) => node.Workers.DescribeCopiesAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>
    /// Records that copies on a worker lack vectors, so that routes avoid those copies. The call carries an idempotency
    /// key.
    /// </summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<MarkCopiesResponse>> MarkCopiesAsync(
        MarkCopiesRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(WorkerService.WorkerServiceClient.MarkCopies),
            CallKind.Write,
            static (node, message, options) => node.Workers.MarkCopiesAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>
    /// Records which copies a scrub has checked, and which have a poor index. The call carries an idempotency key.
    /// </summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<RecordScrubResponse>> RecordScrubAsync(
        RecordScrubRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(WorkerService.WorkerServiceClient.RecordScrub),
            CallKind.Write,
            static (node, message, options) => node.Workers.RecordScrubAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>
    /// Declares that a scrub found a worker's current copies to be complete. The call carries an idempotency key.
    /// </summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<ConfirmCopiesResponse>> ConfirmCopiesAsync(
        ConfirmCopiesRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(WorkerService.WorkerServiceClient.ConfirmCopies),
            CallKind.Write,
            static (node, message, options) => node.Workers.ConfirmCopiesAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Asks the driver to replace damaged copies. The call carries an idempotency key.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<RepairCopiesResponse>> RepairCopiesAsync(
        RepairCopiesRequest request,
        PlacementCallOptions? call = null,
        CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(WorkerService.WorkerServiceClient.RepairCopies),
            CallKind.Write,
            static (node, message, options) => node.Workers.RepairCopiesAsync(message, options),
            request,
            call,
            cancellationToken);
}
