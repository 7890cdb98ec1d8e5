using Vectron.PlacementDriver.Client.Calls;
using Vectron.PlacementDriver.Client.Routes;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Client;

/// <summary>
/// Calls the placement driver through any of its nodes. If a node does not answer, or returns UNAVAILABLE or INTERNAL,
/// the call is retried on the next node until it times out. Retries use exponential backoff with jitter. Reads and
/// heartbeats are always safe to retry, and other writes carry an idempotency key so that they are applied only once.
/// The client is thread-safe, and all callers share a few connections. Create one client, share it, and dispose it at
/// shutdown.
/// </summary>
/// <exception cref="PlacementDriverException">The driver refused the call, or no node answered in time.</exception>
/// <exception cref="OperationCanceledException">The caller cancelled.</exception>
public sealed partial class PlacementDriverClient : IAsyncDisposable
{
    private readonly CallRunner runner;
    private readonly PlacementDriverClientOptions options;

    /// <summary>Creates a client. It connects on the first call.</summary>
    /// <param name="options">The driver's addresses, and the client's timeouts and retries.</param>
    /// <param name="time">The clock for timeouts and backoff; null for the system clock.</param>
    /// <exception cref="ArgumentException">Some options are invalid; the message lists them.</exception>
    public PlacementDriverClient(PlacementDriverClientOptions options, TimeProvider? time = null)
    {
        ClientOptionsValidator.ThrowIfInvalid(options);
        this.options = options;
        Time = time ?? TimeProvider.System;
        runner = new CallRunner(options, Time);
        Admin = new PlacementDriverAdmin(runner);
    }

    internal TimeProvider Time { get; }

    /// <summary>Calls for operators, over the same connections.</summary>
    public PlacementDriverAdmin Admin { get; }

    /// <summary>
    /// Returns the worker that serves a vector. If the request has no vector id, the collection's shard with the lowest
    /// id is used.
    /// </summary>
    /// <inheritdoc cref="PlacementDriverClient" path="/exception"/>
    public Task<PlacementAnswer<GetWorkerResponse>> GetWorkerAsync(
        GetWorkerRequest request,
        PlacementCallOptions? call = null,
        CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(PlacementService.PlacementServiceClient.GetWorker),
            CallKind.Read,
            static (node, message, options) => node.Placement.GetWorkerAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Registers a worker. The call carries an idempotency key.</summary>
    /// <inheritdoc cref="PlacementDriverClient" path="/exception"/>
    public Task<PlacementAnswer<RegisterWorkerResponse>> RegisterWorkerAsync(
        RegisterWorkerRequest request,
        PlacementCallOptions? call = null,
        CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(PlacementService.PlacementServiceClient.RegisterWorker),
            CallKind.Write,
            static (node, message, options) => node.Placement.RegisterWorkerAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>
    /// Sends a worker's heartbeat and fetches its assignments. An unknown worker gets <c>ok = false</c>, not an
    /// exception.
    /// </summary>
    /// <inheritdoc cref="PlacementDriverClient" path="/exception"/>
    public Task<PlacementAnswer<HeartbeatResponse>> HeartbeatAsync(
        HeartbeatRequest request,
        PlacementCallOptions? call = null,
        CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(PlacementService.PlacementServiceClient.Heartbeat),
            CallKind.Report,
            static (node, message, options) => node.Placement.HeartbeatAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Lists all registered workers, ordered by id.</summary>
    /// <inheritdoc cref="PlacementDriverClient" path="/exception"/>
    public Task<PlacementAnswer<ListWorkersResponse>> ListWorkersAsync(
        ListWorkersRequest request,
        PlacementCallOptions? call = null,
        CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(PlacementService.PlacementServiceClient.ListWorkers),
            CallKind.Read,
            static (node, message, options) => node.Placement.ListWorkersAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Starts a round of balancing. The call carries an idempotency key.</summary>
    /// <inheritdoc cref="PlacementDriverClient" path="/exception"/>
    public Task<PlacementAnswer<RebalanceResponse>> RebalanceAsync(
        RebalanceRequest request,
        PlacementCallOptions? call = null,
        CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(PlacementService.PlacementServiceClient.Rebalance),
            CallKind.Write,
            static (node, message, options) => node.Placement.RebalanceAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Creates a collection and places its shards. The call carries an idempotency key.</summary>
    /// <inheritdoc cref="PlacementDriverClient" path="/exception"/>
    public Task<PlacementAnswer<CreateCollectionResponse>> CreateCollectionAsync(
        CreateCollectionRequest request,
        PlacementCallOptions? call = null,
        CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(PlacementService.PlacementServiceClient.CreateCollection),
            CallKind.Write,
            static (node, message, options) => node.Placement.CreateCollectionAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Lists the names of all collections.</summary>
    /// <inheritdoc cref="PlacementDriverClient" path="/exception"/>
    public Task<PlacementAnswer<ListCollectionsResponse>> ListCollectionsAsync(
        ListCollectionsRequest request,
        PlacementCallOptions? call = null,
        CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(PlacementService.PlacementServiceClient.ListCollections),
            CallKind.Read,
            static (node, message, options) => node.Placement.ListCollectionsAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Deletes a collection. The call carries an idempotency key.</summary>
    /// <inheritdoc cref="PlacementDriverClient" path="/exception"/>
    public Task<PlacementAnswer<DeleteCollectionResponse>> DeleteCollectionAsync(
        DeleteCollectionRequest request,
        PlacementCallOptions? call = null,
        CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(PlacementService.PlacementServiceClient.DeleteCollection),
            CallKind.Write,
            static (node, message, options) => node.Placement.DeleteCollectionAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Returns a collection's definition and the state of each shard.</summary>
    /// <inheritdoc cref="PlacementDriverClient" path="/exception"/>
    public Task<PlacementAnswer<GetCollectionStatusResponse>> GetCollectionStatusAsync(
        GetCollectionStatusRequest request,
        PlacementCallOptions? call = null,
        CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(PlacementService.PlacementServiceClient.GetCollectionStatus),
            CallKind.Read,
            static (node, message, options) => node.Placement.GetCollectionStatusAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Returns the gRPC address of the driver's leader.</summary>
    /// <inheritdoc cref="PlacementDriverClient" path="/exception"/>
    public Task<PlacementAnswer<GetLeaderResponse>> GetLeaderAsync(
        GetLeaderRequest request,
        PlacementCallOptions? call = null,
        CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(PlacementService.PlacementServiceClient.GetLeader),
            CallKind.Read,
            static (node, message, options) => node.Placement.GetLeaderAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Returns the gRPC addresses of the healthy workers that serve a collection.</summary>
    /// <inheritdoc cref="PlacementDriverClient" path="/exception"/>
    public Task<PlacementAnswer<ListWorkersForCollectionResponse>> ListWorkersForCollectionAsync(
        ListWorkersForCollectionRequest request,
        PlacementCallOptions? call = null,
        CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(PlacementService.PlacementServiceClient.ListWorkersForCollection),
            CallKind.Read,
            static (node, message, options) => node.Placement.ListWorkersForCollectionAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Moves every replica off a worker. The call carries an idempotency key.</summary>
    /// <inheritdoc cref="PlacementDriverClient" path="/exception"/>
    public Task<PlacementAnswer<DrainWorkerResponse>> DrainWorkerAsync(
        DrainWorkerRequest request,
        PlacementCallOptions? call = null,
        CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(PlacementService.PlacementServiceClient.DrainWorker),
            CallKind.Write,
            static (node, message, options) => node.Placement.DrainWorkerAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Removes a worker that has no replicas. The call carries an idempotency key.</summary>
    /// <inheritdoc cref="PlacementDriverClient" path="/exception"/>
    public Task<PlacementAnswer<RemoveWorkerResponse>> RemoveWorkerAsync(
        RemoveWorkerRequest request,
        PlacementCallOptions? call = null,
        CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(PlacementService.PlacementServiceClient.RemoveWorker),
            CallKind.Write,
            static (node, message, options) => node.Placement.RemoveWorkerAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Fetches a collection's routes. With them, you can find a vector's shard without another call.</summary>
    /// <param name="collection">The collection's name.</param>
    /// <param name="call">Overrides the client's options for this call.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <inheritdoc cref="PlacementDriverClient" path="/exception"/>
    /// <exception cref="InvalidDataException">
    /// The shards in the response do not cover the key space exactly once.
    /// </exception>
    public async Task<PlacementAnswer<CollectionRoutes>> GetRoutesAsync(
        string collection, PlacementCallOptions? call = null, CancellationToken cancellationToken = default)
    {
        var request = new GetCollectionStatusRequest { Name = collection };
        var response = await GetCollectionStatusAsync(request, call, cancellationToken).ConfigureAwait(false);
        try
        {
            var routes = CollectionRoutes.From(response.Value);
            return new PlacementAnswer<CollectionRoutes>(routes, response.Node, response.Attempts)
            {
                AppliedIndex = response.AppliedIndex,
                Role = response.Role,
            };
        }
        catch (ArgumentException exception)
        {
            throw new InvalidDataException(
                $"{response.Node} returned invalid routes for '{collection}': {exception.Message}", exception);
        }
    }

    /// <summary>Closes the connections. Calls in progress fail.</summary>
    public ValueTask DisposeAsync()
    {
        runner.Dispose();
        return ValueTask.CompletedTask;
    }
}
