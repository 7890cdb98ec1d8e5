using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Client.Routes;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Protocol.Worker.V1;
using Vectron.PlacementDriver.Simulator.Serving;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Backups;

/// <summary>
/// A gateway that gets a vector of each shard in rounds, from workers that refuse any epoch but their own. It asks for
/// new routes in each round, because cached ones would hide what the driver answers.
/// </summary>
internal sealed class ReadingGateway : IAsyncDisposable
{
    private readonly PeriodicTimer timer = new(TimeSpan.FromMilliseconds(200));
    private readonly Dictionary<string, GrpcChannel> channels;
    private readonly PlacementDriverClient driver;
    private readonly LiveCollection collection;
    private readonly Task loop;
    private int servedRounds;
    private int refusedRounds;

    public ReadingGateway(PlacementDriverClient driver, LiveWorkers workers, LiveCollection collection)
    {
        (this.driver, this.collection) = (driver, collection);
        channels = workers.All.ToDictionary(
            worker => worker.Address, worker => GrpcChannel.ForAddress($"http://{worker.Address}"));
        loop = RunAsync();
    }

    /// <summary>The rounds in which a worker refused a get.</summary>
    public int RefusedRounds => Volatile.Read(ref refusedRounds);

    /// <summary>Waits until this many rounds that start from now on have got all their vectors.</summary>
    public async Task WaitForServedRoundsAsync(int count)
    {
        var before = Volatile.Read(ref servedRounds);
        await Eventually.TrueAsync(() => Volatile.Read(ref servedRounds) > before + count);
    }

    /// <summary>Gets a vector of each shard, and throws if a worker refuses.</summary>
    public async Task GetAsync(CollectionRoutes routes)
    {
        foreach (var id in collection.VectorIds.DistinctBy(collection.GetShardId))
        {
            var shard = routes.ShardOf(id);
            var address = shard.LeaderAddress is "" ? shard.ReplicaAddresses[0] : shard.LeaderAddress;
            await GetAsync(address, shard.Epoch, id);
        }
    }

    public async ValueTask DisposeAsync()
    {
        timer.Dispose();
        await loop;
        foreach (var channel in channels.Values)
        {
            channel.Dispose();
        }
    }

    private async Task GetAsync(string address, ulong epoch, string id) =>
        await new WorkerService.WorkerServiceClient(channels[address]).GetVectorAsync(
            new GetVectorRequest { ShardId = collection.GetShardId(id), ShardEpoch = epoch, Id = id });

    private async Task RunAsync()
    {
        while (await timer.WaitForNextTickAsync())
        {
            try
            {
                var (name, id) = (collection.Name, collection.VectorIds[0]);
                collection.Update(id);
                var lookup = await driver.GetWorkerAsync(new GetWorkerRequest { Collection = name, VectorId = id });
                await GetAsync(lookup.Value.GrpcAddress, lookup.Value.ShardEpoch, id);
                var status = await driver.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = name });
                await GetAsync(CollectionRoutes.From(status.Value));
                Interlocked.Increment(ref servedRounds);
            }
            catch (PlacementDriverException)
            {
                // The driver is gone, empty or electing a leader.
            }
            catch (RpcException)
            {
                Interlocked.Increment(ref refusedRounds);
            }
        }
    }
}
