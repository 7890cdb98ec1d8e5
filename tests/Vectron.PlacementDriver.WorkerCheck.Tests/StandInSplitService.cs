using Grpc.Core;
using Vectron.PlacementDriver.WorkerCheck.Lab;

namespace Vectron.PlacementDriver.WorkerCheck.Tests;

/// <summary>The calls of a <see cref="StandInWorker"/> with change 21, which wait while a shard is sealed.</summary>
internal sealed class StandInSplitService(SplitDefect defect, StandInSplits shards) : WorkerService.WorkerServiceBase
{
    private static readonly TimeSpan CommitTime = TimeSpan.FromMilliseconds(20);

    public override async Task<EmptyResponse> StoreVector(StoreRequest request, ServerCallContext context)
    {
        await AdmitAsync(request.ShardId, request.ShardEpoch, holds: true, context);

        // An entry takes a moment to commit, so a seal can get ahead of it.
        await Task.Delay(CommitTime, context.CancellationToken);
        shards.LogIfRefused(request.ShardId, request.Vector);
        shards.Write(request.ShardId, [request.Vector]);
        return new EmptyResponse();
    }

    public override async Task<EmptyResponse> BatchStoreVector(BatchStoreRequest request, ServerCallContext context)
    {
        await AdmitAsync(request.ShardId, request.ShardEpoch, holds: true, context);
        shards.Write(request.ShardId, request.Vectors);
        return new EmptyResponse();
    }

    public override async Task<EmptyResponse> StreamBatchStoreVector(
        IAsyncStreamReader<BatchStoreRequest> requestStream, ServerCallContext context)
    {
        var holds = true;
        await foreach (var chunk in requestStream.ReadAllAsync(context.CancellationToken))
        {
            await AdmitAsync(chunk.ShardId, chunk.ShardEpoch, holds, context);
            shards.Write(chunk.ShardId, chunk.Vectors);
            holds = defect != SplitDefect.HoldsOnlyFirstChunk;
        }

        return new EmptyResponse();
    }

    public override async Task<EmptyResponse> DeleteVector(IdRequest request, ServerCallContext context)
    {
        await AdmitAsync(request.ShardId, request.ShardEpoch, holds: true, context);
        shards.Delete(request.ShardId, request.Id);
        return new EmptyResponse();
    }

    public override async Task<GetResponse> GetVector(IdRequest request, ServerCallContext context)
    {
        await AdmitAsync(request.ShardId, request.ShardEpoch, holds: defect != SplitDefect.DoesNotHoldGets, context);
        return shards.Get(request.ShardId, request.Id) is { } point
            ? new GetResponse { Vector = point }
            : throw new RpcException(new Status(StatusCode.NotFound, $"vector with id {request.Id} not found"));
    }

    public override Task<SearchResponse> Search(SearchRequest request, ServerCallContext context) =>
        Task.FromResult(new SearchResponse { Ids = { shards.Search(request.ShardId, request.Collection) } });

    private async Task AdmitAsync(ulong shard, ulong epoch, bool holds, ServerCallContext context)
    {
        if (defect == SplitDefect.ChecksEpochFirst)
        {
            shards.CheckEpoch(shard, epoch);
        }

        var wasHeld = false;
        while (holds && defect != SplitDefect.AcknowledgesRefusedWrites && shards.FindHold(shard) is { } hold)
        {
            wasHeld = true;
            await hold.WaitAsync(context.CancellationToken);
        }

        if (wasHeld && defect == SplitDefect.ReleasesAsUnavailable)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, $"shard {shard} not ready"));
        }

        shards.CheckEpoch(shard, epoch);
    }
}
