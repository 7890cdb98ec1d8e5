using Vectron.PlacementDriver.Client.Calls;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Client;

/// <summary>The calls about who may use the cluster.</summary>
public sealed partial class PlacementDriverAdmin
{
    /// <summary>Returns whom the driver takes this client for.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<DescribeCallerResponse>> DescribeCallerAsync(
        PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(AccessService.AccessServiceClient.DescribeCaller),
            CallKind.Read,
            static (node, message, options) => node.Access.DescribeCallerAsync(message, options),
            new DescribeCallerRequest(),
            call,
            cancellationToken);

    /// <summary>Revokes all credentials of a name, until it is admitted. The call carries an idempotency key.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<RevokeNameResponse>> RevokeNameAsync(
        RevokeNameRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(AccessService.AccessServiceClient.RevokeName),
            CallKind.Write,
            static (node, message, options) => node.Access.RevokeNameAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Lets in a revoked name's new credentials. The call carries an idempotency key.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<AdmitNameResponse>> AdmitNameAsync(
        AdmitNameRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(AccessService.AccessServiceClient.AdmitName),
            CallKind.Write,
            static (node, message, options) => node.Access.AdmitNameAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Returns the credentials that the nodes know, with their last use.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<ListCallersResponse>> ListCallersAsync(
        ListCallersRequest request, PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(AccessService.AccessServiceClient.ListCallers),
            CallKind.Read,
            static (node, message, options) => node.Access.ListCallersAsync(message, options),
            request,
            call,
            cancellationToken);

    /// <summary>Returns the revoked names.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<ListRevocationsResponse>> ListRevocationsAsync(
        PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(AccessService.AccessServiceClient.ListRevocations),
            CallKind.Read,
            static (node, message, options) => node.Access.ListRevocationsAsync(message, options),
            new ListRevocationsRequest(),
            call,
            cancellationToken);
}
