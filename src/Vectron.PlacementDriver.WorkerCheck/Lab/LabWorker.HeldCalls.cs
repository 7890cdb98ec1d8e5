using Grpc.Core;

namespace Vectron.PlacementDriver.WorkerCheck.Lab;

// The calls that a sealed shard must hold. They carry a chosen epoch, because a gateway's may be older than the list's.
internal sealed partial class LabWorker
{
    // A recipe ends the hold. This deadline is longer than all of its steps until then.
    private static readonly TimeSpan HoldTimeout = TimeSpan.FromMinutes(10);

    /// <summary>Starts a write, a batch, a delete and a get of a point.</summary>
    public HeldCall[] StartCalls(ulong shard, ulong epoch, Point point)
    {
        var store = new StoreRequest { ShardId = shard, ShardEpoch = epoch, Vector = point };
        var batch = new BatchStoreRequest { ShardId = shard, ShardEpoch = epoch, Vectors = { point } };
        var byId = new IdRequest { ShardId = shard, ShardEpoch = epoch, Id = point.Id };
        return
        [
            new("a write", GetStatusAsync(options => Client.StoreVectorAsync(store, options))),
            new("a batch", GetStatusAsync(options => Client.BatchStoreVectorAsync(batch, options))),
            new("a delete", GetStatusAsync(options => Client.DeleteVectorAsync(byId, options))),
            new("a get", GetStatusAsync(options => Client.GetVectorAsync(byId, options))),
        ];
    }

    /// <summary>Sends a write that a seal may hold, and returns whether the worker has acknowledged it.</summary>
    public async Task<bool> TryHeldWriteAsync(ulong shard, ulong epoch, Point point)
    {
        var store = new StoreRequest { ShardId = shard, ShardEpoch = epoch, Vector = point };
        return (await GetStatusAsync(options => Client.StoreVectorAsync(store, options))).StatusCode == StatusCode.OK;
    }

    /// <summary>Starts a stream, as a gateway does for a large upsert. Each chunk is sent once it is there.</summary>
    public HeldCall StartLargeUpsert(ulong shard, ulong epoch, params Task<Point[]>[] chunks) =>
        new("a large upsert", StreamAsync(shard, epoch, chunks));

    private async Task<Status> GetStatusAsync<T>(Func<CallOptions, AsyncUnaryCall<T>> start)
        where T : class => (await CallAsync(start, HoldTimeout)).Status;

    private async Task<Status> StreamAsync(ulong shard, ulong epoch, Task<Point[]>[] chunks)
    {
        var deadline = TimeProvider.System.GetUtcNow().UtcDateTime + HoldTimeout;
        using var call = Client.StreamBatchStoreVector(deadline: deadline, cancellationToken: lab.Closing);
        try
        {
            foreach (var chunk in chunks)
            {
                var points = await chunk.WaitAsync(lab.Closing);
                var request = new BatchStoreRequest { ShardId = shard, ShardEpoch = epoch, Vectors = { points } };
                await call.RequestStream.WriteAsync(request, lab.Closing);
            }

            await call.RequestStream.CompleteAsync();
            await call;
            return Status.DefaultSuccess;
        }
        catch (RpcException failure)
        {
            return failure.Status;
        }
    }
}
