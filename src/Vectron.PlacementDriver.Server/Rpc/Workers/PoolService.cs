using Grpc.Core;
using Vectron.PlacementDriver.Planning.Pools;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Watching;
using Vectron.PlacementDriver.StateMachine.Pools;

namespace Vectron.PlacementDriver.Server.Rpc.Workers;

/// <summary>Handles the calls about pools.</summary>
internal sealed class PoolService(StateReader reader, CommandProposer proposer)
    : Protocol.Admin.V1.PoolService.PoolServiceBase
{
    public override async Task<ListPoolsResponse> ListPools(ListPoolsRequest request, ServerCallContext context)
    {
        var snapshot = await reader.ReadInTurnAsync(context);
        return new ListPoolsResponse
        {
            Revision = snapshot.Revision,
            Pools = { PoolCapacity.List(snapshot).Select(Describe) },
        };
    }

    public override async Task<SetWorkerPoolResponse> SetWorkerPool(
        SetWorkerPoolRequest request, ServerCallContext context)
    {
        var command = new SetWorkerPool(request.Pool, [.. request.Workers], request.Force);
        await proposer.ProposeOrThrowAsync(new RequestValidator().EnsureValid(command), request, context);
        return new SetWorkerPoolResponse { Warnings = { CallWarnings.Of(context) } };
    }

    private static PoolDescription Describe(PoolCapacity capacity) => new()
    {
        Name = capacity.Pool.Name,
        WorkerIds = { capacity.WorkerIds },
        UnregisteredAddresses = { capacity.Pool.UnregisteredAddresses },
        Collections = capacity.Pool.Collections.Count,
        Size = StateMessages.Of(capacity.Size),
        Disks = capacity.Disks is { } disks ? Describe(disks) : null,
    };

    private static PoolDisksView Describe(PoolDisks disks)
    {
        var view = new PoolDisksView
        {
            UsedBytes = disks.UsedBytes,
            FreeBytes = disks.FreeBytes,
            FullestWorkerId = disks.FullestWorkerId,
        };
        if (disks.FreeBytesAfterLoss is { } bytes)
        {
            view.FreeBytesAfterLoss = bytes;
        }

        return view;
    }
}
