using Vectron.PlacementDriver.Benchmarks.References;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Simulator.Serving;
using Vectron.PlacementDriver.Simulator.Workers;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>One real node, and simulated workers that serve one collection over gRPC and send a heartbeat every 5 s.</summary>
internal sealed class ScrubFixture : IAsyncDisposable
{
    private const int Dimension = 16;

    private readonly ProcessCluster cluster;

    private ScrubFixture(ProcessCluster cluster)
    {
        this.cluster = cluster;
        Workers = new LiveWorkers([Address]) { HeartbeatInterval = TimeSpan.FromSeconds(5) };
        Client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [Address], CallTimeout = Eventually.Limit });
    }

    public LiveWorkers Workers { get; }

    public PlacementDriverClient Client { get; }

    public LiveCollection Docs { get; private set; } = null!;

    public string Address => cluster.Nodes[0].Addresses.Grpc;

    /// <summary>Starts the cluster and fills the collection.</summary>
    public static async Task<ScrubFixture> StartAsync(int shards, int vectors, int workers = 3, WorkerKind kind = WorkerKind.Today)
    {
        var fixture = new ScrubFixture(await ProcessCluster.StartAsync(1, "-shards-per-collection", $"{shards}"));
        try
        {
            await Eventually.ResultAsync(() => fixture.Client.Admin.GetClusterStatusAsync(), status => status.Value.FeatureLevel == status.Value.NewestFeatureLevel);
            await fixture.Workers.AddAsync(workers, kind);
            fixture.Docs = await fixture.Workers.CreateCollectionAsync("docs", Dimension);
            fixture.Docs.Write(vectors);
            await fixture.Workers.SendHeartbeatsAsync();
            return fixture;
        }
        catch
        {
            await fixture.DisposeAsync();
            throw;
        }
    }

    /// <summary>Fails if scrubbing has stopped, which would look like a light scrub without false marks.</summary>
    public static void RequireScrubbing(ChildProcess scrubber, bool isOnTime)
    {
        if (scrubber.HasExited || !isOnTime)
        {
            throw new InvalidOperationException($"scrubbing has stopped. The scrubber wrote:\n{scrubber.LastLines}");
        }
    }

    /// <summary>Starts <c>scrub --all --follow</c> with its defaults.</summary>
    public ChildProcess StartScrubber() => ChildProcess.Start(Programs.CliPath, "scrub", "--all", "--follow", "--address", Address);

    public async Task<IList<ShardCopies>> GetShardsAsync() => (await Client.Admin.DescribeCopiesAsync(new DescribeCopiesRequest { Collection = Docs.Name })).Value.Shards;

    public async Task<(ulong ShardId, ulong WorkerId)[]> GetMarksAsync() =>
        [.. (await GetShardsAsync()).SelectMany(shard => shard.Copies.Where(copy => copy.Marked).Select(copy => (shard.ShardId, copy.WorkerId)))];

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await Workers.DisposeAsync();
        await Client.DisposeAsync();
        await cluster.DisposeAsync();
    }
}
