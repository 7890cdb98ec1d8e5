using System.Collections.Concurrent;
using Google.Protobuf;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Client.Routes;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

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

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(60);

    [LinuxFact("sends signals")]
    public async Task Watch_DuringNodeFailuresAndLogCompaction_DeliversEveryChangeOnceAndInOrder()
    {
        await using var cluster = await ProcessCluster.StartAsync(
            3, "-snapshot-interval", $"{SnapshotInterval}", "-shards-per-collection", "2", "-unhealthy-after", "1h");
        await cluster.EnrollWorkerAsync();
        await using var client = CreateClient(cluster.Nodes);
        using var stopSource = new CancellationTokenSource();
        var watcherClients = cluster.Nodes.Select(node => CreateClient([node])).Append(CreateClient(cluster.Nodes)).ToArray();
        var watchers = watcherClients.Select(watcherClient => new VerifyingWatcher(watcherClient)).ToArray();
        var watchTasks = watchers.Select(watcher => watcher.RunAsync(stopSource.Token)).ToArray();
        var acknowledgedCollections = new ConcurrentQueue<string>();
        var writeTask = WriteUntilCancelledAsync(client, acknowledgedCollections, stopSource.Token);

        await WaitForChangesAsync();
        var initialLeader = await cluster.GetLeaderAsync();
        var follower = cluster.Nodes.First(node => node != initialLeader);
        follower.SendSignal(Signals.Stop);
        await WaitForIncreaseAsync(() => acknowledgedCollections.Count, SnapshotInterval, "writes should continue while a node is paused");
        follower.SendSignal(Signals.Continue);
        var leader = await cluster.GetLeaderAsync();
        await leader.KillAsync();
        await WaitForIncreaseAsync(() => acknowledgedCollections.Count, SnapshotInterval, "writes should continue under a new leader");
        leader.Start();
        await cluster.WaitUntilReadyAsync();
        await WaitForChangesAsync();
        await stopSource.CancelAsync();

        await writeTask;
        await Task.WhenAll(watchTasks);
        AssertSameStateAtEachRevision(watchers);

        // A client of any node must see every acknowledged write.
        using var timeout = new CancellationTokenSource(CallTimeout);
        var finalPicture = await client.GetPictureAsync(new WatchRequest(), null, timeout.Token);
        finalPicture.Collections.Keys.Should().Contain(acknowledgedCollections);
        foreach (var watcherClient in watcherClients)
        {
            (await watcherClient.GetPictureAsync(new WatchRequest(), null, timeout.Token)).Collections.Keys
                .Should().Contain(acknowledgedCollections, "the returned cluster state must include every write that was acknowledged before the request");
            await watcherClient.DisposeAsync();
        }

        Task WaitForChangesAsync() => Task.WhenAll(
            watchers.Select(watcher => WaitForIncreaseAsync(() => watcher.ChangeCount, ChangesBetweenFaults, "every watcher should get changes")));

        // Waits until the count has grown by the given amount. If the writer or a watcher fails in the meantime, this
        // throws its exception immediately. Those tasks do not end early for any other reason.
        async Task WaitForIncreaseAsync(Func<int> getCount, int increase, string because)
        {
            var targetCount = getCount() + increase;
            await await Task.WhenAny([Eventually.TrueAsync(() => Task.FromResult(getCount() >= targetCount), () => because), writeTask, .. watchTasks]);
        }
    }

    [Fact]
    public async Task RouteCache_Find_ReturnsTheSameRouteAsGetWorker()
    {
        await using var cluster = await ProcessCluster.StartAsync(1, "-shards-per-collection", "8");
        await cluster.EnrollWorkerAsync();
        await using var client = CreateClient(cluster.Nodes);
        await client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4, Distance = "cosine" });
        await using var routes = new RouteCache(client);
        await routes.WaitUntilReadyAsync();

        for (var i = 0; i < 200; i++)
        {
            var response = await client.GetWorkerAsync(new GetWorkerRequest { Collection = "docs", VectorId = $"v{i}" });
            var shard = routes.Find("docs", $"v{i}");

            shard.Should().NotBeNull();
            (shard!.Id, shard.Epoch, shard.ServingAddress).Should().Be(
                (response.Value.ShardId, response.Value.ShardEpoch, response.Value.GrpcAddress));
        }

        routes.Staleness.Should().BeLessThan(TimeSpan.FromSeconds(30));
        routes.Find("nothing", "v").Should().BeNull();
    }

    private static PlacementDriverClient CreateClient(IEnumerable<DriverProcess> nodes) => new(new PlacementDriverClientOptions
    {
        Addresses = [.. nodes.Select(node => node.Addresses.Grpc)],
        CallTimeout = TimeSpan.FromSeconds(20),
        AttemptTimeout = TimeSpan.FromSeconds(1),
    });

    private static async Task WriteUntilCancelledAsync(PlacementDriverClient client, ConcurrentQueue<string> acknowledgedCollections, CancellationToken cancellationToken)
    {
        for (var number = 0; !cancellationToken.IsCancellationRequested; number++)
        {
            var name = $"c{number:D4}";
            await client.CreateCollectionAsync(
                new CreateCollectionRequest { Name = name, Dimension = 4, Distance = "cosine" }, null, CancellationToken.None);
            if (number % 3 == 0)
            {
                await client.DeleteCollectionAsync(new DeleteCollectionRequest { Name = name }, null, CancellationToken.None);
            }
            else
            {
                acknowledgedCollections.Enqueue(name);
            }
        }
    }

    private static void AssertSameStateAtEachRevision(IEnumerable<VerifyingWatcher> watchers)
    {
        var states = new Dictionary<long, string>();
        var comparisonCount = 0;
        foreach (var (revision, state) in watchers.SelectMany(watcher => watcher.StatesByRevision))
        {
            if (!states.TryAdd(revision, state))
            {
                states[revision].Should().Be(state, "all watchers must see the same state at revision {0}", revision);
                comparisonCount++;
            }
        }

        comparisonCount.Should().BeGreaterThan(20);
    }

    private sealed class VerifyingWatcher(PlacementDriverClient client)
    {
        private readonly HashSet<string> createdCollections = new(StringComparer.Ordinal);

        public ConcurrentDictionary<long, string> StatesByRevision { get; } = [];

        public int ChangeCount { get; private set; }

        public async Task RunAsync(CancellationToken cancellationToken)
        {
            try
            {
                var revision = -1L;
                await foreach (var update in client.WatchPicturesAsync(new WatchRequest { ProgressIntervalMs = 200 }, cancellationToken))
                {
                    update.Picture.Revision.Should().BeGreaterThanOrEqualTo(revision, "revisions never decrease");
                    revision = update.Picture.Revision;
                    if (update.Step == WatchStep.Changes)
                    {
                        ChangeCount++;
                        update.Changes.Collections.All(collection => createdCollections.Add(collection.Name)).Should().BeTrue("each change is delivered once");
                    }

                    StatesByRevision[revision] = FormatPicture(update.Picture);
                }
            }
            catch (OperationCanceledException)
            {
                // The test is over.
            }
        }

        private static string FormatPicture(ClusterPicture picture) => string.Join('\n', picture.Collections.Keys
            .Concat(picture.Shards.Values.Select(shard => shard.ToByteString().ToBase64())));
    }
}
