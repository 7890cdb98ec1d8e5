using System.Collections.Concurrent;
using Google.Protobuf;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Client.Routes;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>
/// Watches a cluster while clients write, nodes are killed or paused, and logs are compacted. All watchers must see the
/// same state at each revision, miss no acknowledged write, and get no change twice.
/// </summary>
[Trait("Category", "Long")]
public sealed class WatchTests
{
    private const int SnapshotInterval = 100;
    private const int ChangesBetweenFaults = 10;

    private static readonly TimeSpan CallTimeLimit = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Watch_UnderKillPauseAndCompaction_NeverMissesRepeatsOrReorders()
    {
        await using var cluster = await ProcessCluster.StartAsync(
            3, "-snapshot-interval", $"{SnapshotInterval}", "-shards-per-collection", "2", "-unhealthy-after", "1h");
        await cluster.EnrollWorkerAsync();
        await using var client = ClientOf(cluster.Nodes);
        using var end = new CancellationTokenSource();
        var clients = cluster.Nodes.Select(node => ClientOf([node])).Append(ClientOf(cluster.Nodes)).ToArray();
        var watchers = clients.Select(each => new CheckedWatcher(each)).ToArray();
        var watching = watchers.Select(watcher => watcher.RunAsync(end.Token)).ToArray();
        var acknowledged = new ConcurrentQueue<string>();
        var writing = WriteAsync(client, acknowledged, end.Token);

        await WaitForChangesAsync();
        var first = await cluster.LeaderAsync();
        var follower = cluster.Nodes.First(node => node != first);
        follower.Signal(Signals.Stop);
        await WaitForIncreaseAsync(() => acknowledged.Count, SnapshotInterval, "writes should continue while a node is paused");
        follower.Signal(Signals.Continue);
        var leader = await cluster.LeaderAsync();
        await leader.KillAsync();
        await WaitForIncreaseAsync(() => acknowledged.Count, SnapshotInterval, "writes should go on under a new leader");
        leader.Start();
        await cluster.WaitUntilReadyAsync();
        await WaitForChangesAsync();
        await end.CancelAsync();

        await writing;
        await Task.WhenAll(watching);
        CompareByRevision(watchers);

        // A client of any node must see every acknowledged write.
        using var timeout = new CancellationTokenSource(CallTimeLimit);
        var finalPicture = await client.GetPictureAsync(new WatchRequest(), null, timeout.Token);
        finalPicture.Collections.Keys.Should().Contain(acknowledged);
        foreach (var each in clients)
        {
            (await each.GetPictureAsync(new WatchRequest(), null, timeout.Token)).Collections.Keys
                .Should().Contain(acknowledged, "a picture must include every write that was acknowledged before the request");
            await each.DisposeAsync();
        }

        Task WaitForChangesAsync() => Task.WhenAll(
            watchers.Select(watcher => WaitForIncreaseAsync(() => watcher.Changes, ChangesBetweenFaults, "every watcher should get changes")));

        // The writer and the watchers finish early only if they fail, so report that failure immediately.
        async Task WaitForIncreaseAsync(Func<int> count, int increase, string because)
        {
            var goal = count() + increase;
            await await Task.WhenAny([Eventually.TrueAsync(() => Task.FromResult(count() >= goal), () => because), writing, .. watching]);
        }
    }

    [Fact]
    public async Task RouteCache_MatchesTheDriversAnswers()
    {
        await using var cluster = await ProcessCluster.StartAsync(1, "-shards-per-collection", "8");
        await cluster.EnrollWorkerAsync();
        await using var client = ClientOf(cluster.Nodes);
        await client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4, Distance = "dot" });
        await using var routes = new RouteCache(client);
        await routes.WaitUntilReadyAsync();

        for (var i = 0; i < 200; i++)
        {
            var answer = await client.GetWorkerAsync(new GetWorkerRequest { Collection = "docs", VectorId = $"v{i}" });
            var shard = routes.Find("docs", $"v{i}");

            shard.Should().NotBeNull();
            (shard!.Id, shard.Epoch, shard.ServingAddress).Should().Be(
                (answer.Value.ShardId, answer.Value.ShardEpoch, answer.Value.GrpcAddress));
        }

        routes.Staleness.Should().BeLessThan(TimeSpan.FromSeconds(30));
        routes.Find("nothing", "v").Should().BeNull();
    }

    private static PlacementDriverClient ClientOf(IEnumerable<DriverProcess> nodes) => new(new PlacementDriverClientOptions
    {
        Addresses = [.. nodes.Select(node => node.Addresses.Grpc)],
        CallTimeout = TimeSpan.FromSeconds(20),
        AttemptTimeout = TimeSpan.FromSeconds(1),
    });

    private static async Task WriteAsync(PlacementDriverClient client, ConcurrentQueue<string> acknowledged, CancellationToken end)
    {
        for (var number = 0; !end.IsCancellationRequested; number++)
        {
            var name = $"c{number:D4}";
            await client.CreateCollectionAsync(
                new CreateCollectionRequest { Name = name, Dimension = 4, Distance = "dot" }, null, CancellationToken.None);
            if (number % 3 == 0)
            {
                await client.DeleteCollectionAsync(new DeleteCollectionRequest { Name = name }, null, CancellationToken.None);
            }
            else
            {
                acknowledged.Enqueue(name);
            }
        }
    }

    private static void CompareByRevision(IEnumerable<CheckedWatcher> watchers)
    {
        var states = new Dictionary<long, string>();
        var compared = 0;
        foreach (var (revision, state) in watchers.SelectMany(watcher => watcher.States))
        {
            if (!states.TryAdd(revision, state))
            {
                states[revision].Should().Be(state, "all watchers must see the same state at revision {0}", revision);
                compared++;
            }
        }

        compared.Should().BeGreaterThan(20);
    }

    private sealed class CheckedWatcher(PlacementDriverClient client)
    {
        private readonly HashSet<string> created = new(StringComparer.Ordinal);

        public ConcurrentDictionary<long, string> States { get; } = [];

        public int Changes { get; private set; }

        public async Task RunAsync(CancellationToken end)
        {
            try
            {
                var revision = -1L;
                await foreach (var update in client.WatchPicturesAsync(new WatchRequest { ProgressIntervalMs = 200 }, end))
                {
                    update.Picture.Revision.Should().BeGreaterThanOrEqualTo(revision, "revisions never decrease");
                    revision = update.Picture.Revision;
                    if (update.Step == WatchStep.Changes)
                    {
                        Changes++;
                        update.Changes.Collections.All(collection => created.Add(collection.Name)).Should().BeTrue("each change is delivered once");
                    }

                    States[revision] = Text(update.Picture);
                }
            }
            catch (OperationCanceledException)
            {
                // The test is over.
            }
        }

        private static string Text(ClusterPicture picture) => string.Join('\n', picture.Collections.Keys
            .Concat(picture.Shards.Values.Select(shard => shard.ToByteString().ToBase64())));
    }
}
