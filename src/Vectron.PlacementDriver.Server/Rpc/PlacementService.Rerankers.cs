using System.Globalization;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Rpc.Rerankers;

namespace Vectron.PlacementDriver.Server.Rpc;

internal sealed partial class PlacementService
{
    /// <inheritdoc/>
    public override async Task<RegisterRerankerResponse> RegisterReranker(
        RegisterRerankerRequest request, ServerCallContext context)
    {
        var command = RerankerRequests.ToCommand(request);
        var committed = await proposer.ProposeOrThrowAsync(command, request, context);
        return new RegisterRerankerResponse
        {
            RerankerId = committed.Outcome.Id.ToString(CultureInfo.InvariantCulture),
            Success = true,
        };
    }

    /// <inheritdoc/>
    public override async Task<RerankerHeartbeatResponse> RerankerHeartbeat(
        RerankerHeartbeatRequest request, ServerCallContext context)
    {
        var command = RerankerRequests.ToCommand(request);
        await proposer.ProposeOrThrowAsync(command, request, context);
        return new RerankerHeartbeatResponse { Ok = true };
    }

    /// <inheritdoc/>
    public override async Task<ListRerankersResponse> ListRerankers(
        ListRerankersRequest request, ServerCallContext context)
    {
        var snapshot = await routes.ReadAsync(context);
        return await lists.ListRerankersAsync(context, snapshot);
    }

    /// <inheritdoc/>
    public override async Task<GetRerankerResponse> GetReranker(GetRerankerRequest request, ServerCallContext context)
    {
        var snapshot = await reader.ReadAsync(context);
        if (rerankerPicker.PickNext(snapshot) is not { } reranker)
        {
            var reason = snapshot.Rerankers.IsEmpty
                ? "no reranker has registered"
                : $"no reranker is healthy ({snapshot.Rerankers.Count} registered)";
            throw RpcStatus.Unavailable(reason);
        }

        return new GetRerankerResponse
        {
            RerankerId = reranker.Id.ToString(CultureInfo.InvariantCulture),
            GrpcAddress = reranker.GrpcAddress,
        };
    }
}
