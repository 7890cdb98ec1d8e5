using Vectron.PlacementDriver.Client.Calls;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Client;

/// <content>Calls about pools, which keep collections on workers of their own.</content>
public sealed partial class PlacementDriverAdmin
{
    /// <summary>Lists the pools with their members, what they hold, and what more fits.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<ListPoolsResponse>> ListPoolsAsync(
        PlacementCallOptions? call = null, CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(PoolService.PoolServiceClient.ListPools),
            CallKind.Read,
            static (node, message, options) => node.Pools.ListPoolsAsync(message, options),
            new ListPoolsRequest(),
            call,
            cancellationToken);

    /// <summary>Puts workers in a pool, or back in the pool "default". The call carries an idempotency key.</summary>
    /// <inheritdoc cref="PlacementDriverAdmin" path="/exception"/>
    public Task<PlacementAnswer<SetWorkerPoolResponse>> SetWorkerPoolAsync(
        SetWorkerPoolRequest request,
        PlacementCallOptions? call = null,
        CancellationToken cancellationToken = default) =>
        runner.RunAsync(
            nameof(PoolService.PoolServiceClient.SetWorkerPool),
            CallKind.Write,
            static (node, message, options) => node.Pools.SetWorkerPoolAsync(message, options),
            request,
            call,
            cancellationToken);
}
