using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Watching;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Generators;

namespace Vectron.PlacementDriver.Server.Tests.Watching;

public sealed class WatchSessionTests
{
    private const int FeedCapacity = 30;
    private const int SeedCount = 6;
    private const int RoundCount = 3;
    private const int StepsPerRound = 8;

    // This many commands produce more changes than the feed can hold.
    private const int CommandsWhileStalled = 120;

    /// <summary>
    /// Applies random commands while the watcher alternately reads and stalls. At every revision, the watcher's view
    /// must equal the state.
    /// </summary>
    [Theory]
    [InlineData(WatchKind.Everything, "", 0UL)]
    [InlineData(WatchKind.Everything, "b", 0UL)]
    [InlineData(WatchKind.Everything, "", 2UL)]
    [InlineData(WatchKind.Routes, "", 0UL)]
    [InlineData(WatchKind.Routes, "a", 0UL)]
    [Trait("Category", "Long")]
    public async Task Watch_RandomCommandsAndStalls_MatchesTheStateAtEachRevision(WatchKind kind, string collection, ulong workerId)
    {
        var view = new WatchView(kind, collection, workerId);
        var (snapshotCount, changeCount) = (0, 0);
        foreach (var seed in Seeds.Take(SeedCount))
        {
            var watcherView = await WatchRandomHistoryAsync(view, new Random(seed));
            snapshotCount += watcherView.SnapshotCount;
            changeCount += watcherView.ChangeCount;
        }

        changeCount.Should().BePositive();
        snapshotCount.Should().BeGreaterThan(SeedCount, "a watcher that falls behind gets a new snapshot");
    }

    [Fact]
    public async Task Watch_AfterTheStateIsRestored_SendsANewSnapshot()
    {
        var replication = new InMemoryReplicationHost(new FakeTimeProvider());
        var writer = new StallableStreamWriter();
        using var cancellation = new CancellationTokenSource();
        var session = StartSession(replication, new WatchView(WatchKind.Everything), writer, cancellation.Token);
        writer.Resume();
        await Eventually.TrueAsync(() => writer.MessageCount == 1);

        replication.Restore(PlacementSnapshot.Empty with { Revision = 7, AppliedIndex = 9 });

        await Eventually.TrueAsync(() => writer.MessageCount == 2);

        // WatchStep.Picture marks a message that carries a snapshot, or a part of one.
        writer.DequeueAll().Select(response => (response.Step, response.Revision)).Should().Equal(
            (WatchStep.Picture, 0), (WatchStep.Picture, 7));
        await CancelSessionAsync(session, cancellation);
    }

    private static async Task<WatcherView> WatchRandomHistoryAsync(WatchView view, Random random)
    {
        var replication = new InMemoryReplicationHost(new FakeTimeProvider());
        var expectedByRevision = new Dictionary<long, Lazy<string>>();
        replication.Observe((snapshot, _) => expectedByRevision[snapshot.Revision] = new Lazy<string>(() => BuildExpectedView(view, snapshot)));
        var writer = new StallableStreamWriter();
        using var cancellation = new CancellationTokenSource();
        var session = StartSession(replication, view, writer, cancellation.Token);
        var watcherView = new WatcherView();
        for (var round = 0; round < RoundCount; round++)
        {
            writer.Resume();
            for (var step = 0; step < StepsPerRound; step++)
            {
                ApplyRandomCommands(replication, random, random.Next(1, 6));
                await CatchUpAsync(writer, watcherView, expectedByRevision, replication);
            }

            writer.Stall();
            ApplyRandomCommands(replication, random, CommandsWhileStalled);
        }

        writer.Resume();
        await CatchUpAsync(writer, watcherView, expectedByRevision, replication);
        await CancelSessionAsync(session, cancellation);
        return watcherView;
    }

    private static void ApplyRandomCommands(InMemoryReplicationHost replication, Random random, int count)
    {
        for (var i = 0; i < count; i++)
        {
            replication.Apply(CreateRandomCommand(random, replication.Current));
        }
    }

    private static Task CatchUpAsync(
        StallableStreamWriter writer, WatcherView watcherView, Dictionary<long, Lazy<string>> expectedByRevision, InMemoryReplicationHost replication) =>
        Eventually.TrueAsync(() =>
        {
            foreach (var response in writer.DequeueAll())
            {
                if (watcherView.ApplyMessage(response))
                {
                    watcherView.ToString().Should().Be(expectedByRevision[watcherView.Revision].Value, "at revision {0}", watcherView.Revision);
                }
            }

            return watcherView.SnapshotCount > 0 && watcherView.ToString() == expectedByRevision[replication.Current.Revision].Value;
        });

    private static Task StartSession(InMemoryReplicationHost replication, WatchView view, StallableStreamWriter writer, CancellationToken cancellationToken)
    {
        var progressConfirmer = new ProgressConfirmer(replication, new FakeTimeProvider(), TimeSpan.FromSeconds(1));
        var feed = new WatchFeed(replication, maxBytes: FeedCapacity * 1_000);
        var session = new WatchSession(
            feed, view, progressConfirmer, 1, () => replication.NowUnixMs, new WatchOutput(writer, read: null));
        return Task.Run(() => session.RunAsync(null, cancellationToken), CancellationToken.None);
    }

    private static async Task CancelSessionAsync(Task session, CancellationTokenSource cancellation)
    {
        await cancellation.CancelAsync();
        await FluentActions.Awaiting(() => session).Should().ThrowAsync<OperationCanceledException>();
    }

    private static string BuildExpectedView(WatchView view, PlacementSnapshot snapshot)
    {
        var watcherView = new WatcherView();
        var parts = view.GetSnapshotParts(snapshot).ToArray();
        for (var i = 0; i < parts.Length; i++)
        {
            watcherView.ApplyMessage(new WatchResponse
            {
                Step = WatchStep.Picture,
                First = i == 0,
                Last = i == parts.Length - 1,
                State = parts[i].Build(),
            });
        }

        return watcherView.ToString();
    }

    private static Command CreateRandomCommand(Random random, PlacementSnapshot state)
    {
        var workerId = random.Next(1, 6);
        var collectionName = $"{(char)('a' + random.Next(3))}";

        // If the chosen worker does not exist yet, register a worker (case 0). A heartbeat with an id that the driver
        // has never issued could freeze the cluster.
        return (state.Workers.ContainsKey((ulong)workerId) ? random.Next(14) : 0) switch
        {
            0 => new RegisterWorker(
                $"w{workerId}-{random.Next(2)}:1", $"w{workerId}:2", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", ""), ""),
            1 => new CreateCollection(collectionName, 4, Distance.Cosine),
            2 => new DeleteCollection(collectionName),
            3 => new UpdateSettings([new SettingValue("shards_per_collection", random.Next(1, 5))]),
            4 => new MarkWorkersUnhealthy(LivenessCheck.FindSilent(state, state.ClockUnixMs + random.Next(60_000), 0)),
            5 => new UpdateSettings([new SettingValue("trust_replicas", random.Next(2))]),
            6 => new MarkHungReplicas([new HungReplicas((ulong)workerId, [.. state.Workers[(ulong)workerId].Shards.Where(_ => random.Next(2) == 0)])]),
            7 => new DrainWorker((ulong)workerId),
            8 => new StartMoves(MovePlan.CreateForNextMoves(state).Moves),
            _ => CreateRandomHeartbeat(state, (ulong)workerId, random),
        };
    }

    private static RecordHeartbeat CreateRandomHeartbeat(PlacementSnapshot state, ulong id, Random random)
    {
        var shards = state.Workers.GetValueOrDefault(id)?.Shards ?? [];
        var leaders = shards.Select(shard => new StateMachine.Workers.Heartbeats.ShardLeaderReport(
            shard, state.Shards[shard].Replicas[random.Next(state.Shards[shard].Replicas.Length)]));
        var progress = shards.Select(shard => new ShardProgressReport(shard, 1, state.Shards[shard].Epoch));
        var running = shards.Where(_ => random.Next(10) > 0);
        return new RecordHeartbeat(id, WorkerLoad.None with { VectorCount = random.Next(9) }, [.. running], [.. leaders], [], [.. progress]);
    }
}
