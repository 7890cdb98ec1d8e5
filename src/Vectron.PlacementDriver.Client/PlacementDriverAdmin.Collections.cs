using Vectron.PlacementDriver.Client.Calls;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Client;

/// <content>Calls that manage individual collections or import another driver's state.</content>
public sealed partial class PlacementDriverAdmin
{
    /// <summary>Returns the placement rules for a collection's replicas.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<PlacementRules>> GetPlacementAsync(
        GetPlacementRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(CollectionService.CollectionServiceClient.GetPlacement),
            CallKind.Read,
            static (node, message, options) => node.Collections.GetPlacementAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Changes a collection's placement rules. The call carries an idempotency key.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<SetPlacementResponse>> SetPlacementAsync(
        SetPlacementRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(CollectionService.CollectionServiceClient.SetPlacement),
            CallKind.Write,
            static (node, message, options) => node.Collections.SetPlacementAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>
    /// Imports another driver's state into an empty cluster. The state is sent in one or more parts, one part per call.
    /// The call carries an idempotency key.
    /// </summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<ImportClusterResponse>> ImportClusterAsync(
        ImportClusterRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(ImportService.ImportServiceClient.ImportCluster),
            CallKind.Write,
            static (node, message, options) => node.Imports.ImportClusterAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>
    /// Creates a collection with a custom shard count, replication factor and placement rules. The call carries an
    /// idempotency key.
    /// </summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<CreateCustomCollectionResponse>> CreateCustomCollectionAsync(
        CreateCustomCollectionRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(CollectionService.CollectionServiceClient.CreateCustomCollection),
            CallKind.Write,
            static (node, message, options) => node.Collections.CreateCustomCollectionAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Turns a collection's delete protection on or off. The call carries an idempotency key.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<SetDeleteProtectionResponse>> SetDeleteProtectionAsync(
        SetDeleteProtectionRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(CollectionService.CollectionServiceClient.SetDeleteProtection),
            CallKind.Write,
            static (node, message, options) => node.Collections.SetDeleteProtectionAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Asks for each shard to be cut into equal parts. The call carries an idempotency key.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<SplitCollectionResponse>> SplitCollectionAsync(
        SplitCollectionRequest request,
        PlacementCallOptions? call = null,
        CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(CollectionService.CollectionServiceClient.SplitCollection),
            CallKind.Write,
            static (node, message, options) => node.Collections.SplitCollectionAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Calls a requested split off. The call carries an idempotency key.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<CancelSplitResponse>> CancelSplitAsync(
        CancelSplitRequest request,
        PlacementCallOptions? call = null,
        CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(CollectionService.CollectionServiceClient.CancelSplit),
            CallKind.Write,
            static (node, message, options) => node.Collections.CancelSplitAsync(message, options),
            request,
            call,
            cancellationToken);
}
