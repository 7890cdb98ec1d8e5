using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Domain.Workers.Liveness;
using Vectron.PlacementDriver.Domain.Workers.Replicas;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Watching;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Watching;

public sealed class WatchSessionTests
{
    private const int FeedCapacity = 30;
    private const int Seeds = 6;
    private const int Rounds = 3;
    private const int Steps = 8;

    // More changes than the feed keeps.
    private const int CommandsWhileStalled = 120;

    /// <summary>Reads random histories at random speeds. At every revision, the watcher's view must equal the state.</summary>
    [Theory]
    [InlineData(WatchKind.Everything, "", 0UL)]
    [InlineData(WatchKind.Everything, "b", 0UL)]
    [InlineData(WatchKind.Everything, "", 2UL)]
    [InlineData(WatchKind.Routes, "", 0UL)]
    [InlineData(WatchKind.Routes, "a", 0UL)]
    public async Task Watch_OfAnyHistoryAtAnySpeed_MatchesTheStateAtEachRevision(WatchKind kind, string collection, ulong worker)
    {
        var view = new WatchView(kind, collection, worker);
        var (pictures, changes) = (0, 0);
        for (var seed = 1; seed <= Seeds; seed++)
        {
            var folded = await WatchAsync(view, new Random(seed));
            pictures += folded.Pictures;
            changes += folded.Changes;
        }

        changes.Should().BePositive();
        pictures.Should().BeGreaterThan(Seeds, "a watcher that falls behind gets a new picture");
    }

    [Fact]
    public async Task Watch_OfAStateThatWasReplaced_RestartsWithAPicture()
    {
        var replication = new InMemoryReplicationHost(new FakeTimeProvider());
        var reader = new PacedWriter();
        using var cancellation = new CancellationTokenSource();
        var session = Start(replication, new WatchView(WatchKind.Everything), reader, cancellation.Token);
        reader.Read();
        await Eventually.TrueAsync(() => reader.Count == 1);

        replication.Restore(PlacementSnapshot.Empty with { Revision = 7, AppliedIndex = 9 });

        await Eventually.TrueAsync(() => reader.Count == 2);
        reader.DequeueAll().Select(response => (response.Step, response.Revision)).Should().Equal(
            (WatchStep.Picture, 0), (WatchStep.Picture, 7));
        await CancelSessionAsync(session, cancellation);
    }

    private static async Task<WatcherView> WatchAsync(WatchView view, Random random)
    {
        var replication = new InMemoryReplicationHost(new FakeTimeProvider());
        var expected = new Dictionary<long, Lazy<string>>();
        replication.Observe((snapshot, _) => expected[snapshot.Revision] = new Lazy<string>(() => ExpectedView(view, snapshot)));
        var reader = new PacedWriter();
        using var cancellation = new CancellationTokenSource();
        var session = Start(replication, view, reader, cancellation.Token);
        var folded = new WatcherView();
        for (var round = 0; round < Rounds; round++)
        {
            reader.Read();
            for (var step = 0; step < Steps; step++)
            {
                Apply(replication, random, random.Next(1, 6));
                await CatchUpAsync(reader, folded, expected, replication);
            }

            reader.Stall();
            Apply(replication, random, CommandsWhileStalled);
        }

        reader.Read();
        await CatchUpAsync(reader, folded, expected, replication);
        await CancelSessionAsync(session, cancellation);
        return folded;
    }

    private static void Apply(InMemoryReplicationHost replication, Random random, int commands)
    {
        for (var i = 0; i < commands; i++)
        {
            replication.Apply(Next(random, replication.Current));
        }
    }

    private static Task CatchUpAsync(
        PacedWriter reader, WatcherView folded, Dictionary<long, Lazy<string>> expected, InMemoryReplicationHost replication) =>
        Eventually.TrueAsync(() =>
        {
            foreach (var response in reader.DequeueAll())
            {
                if (folded.ApplyMessage(response))
                {
                    folded.ToString().Should().Be(expected[folded.Revision].Value, "at revision {0}", folded.Revision);
                }
            }

            return folded.Pictures > 0 && folded.ToString() == expected[replication.Current.Revision].Value;
        });

    private static Task Start(InMemoryReplicationHost replication, WatchView view, PacedWriter reader, CancellationToken cancellationToken)
    {
        var clock = new ProgressClock(replication, new FakeTimeProvider(), TimeSpan.FromSeconds(1));
        var feed = new WatchFeed(replication, FeedCapacity);
        return Task.Run(() => new WatchSession(feed, view, clock, 1, reader).RunAsync(null, cancellationToken), CancellationToken.None);
    }

    private static async Task CancelSessionAsync(Task session, CancellationTokenSource cancellation)
    {
        await cancellation.CancelAsync();
        await FluentActions.Awaiting(() => session).Should().ThrowAsync<OperationCanceledException>();
    }

    private static string ExpectedView(WatchView view, PlacementSnapshot snapshot)
    {
        var folded = new WatcherView();
        var parts = view.Picture(snapshot).ToArray();
        for (var i = 0; i < parts.Length; i++)
        {
            folded.ApplyMessage(new WatchResponse
            {
                Step = WatchStep.Picture,
                First = i == 0,
                Last = i == parts.Length - 1,
                State = parts[i],
            });
        }

        return folded.ToString();
    }

    private static Command Next(Random random, PlacementSnapshot state)
    {
        var number = random.Next(1, 6);
        var name = $"{(char)('a' + random.Next(3))}";

        // Register unknown workers first, because a heartbeat from an unassigned id could freeze the cluster.
        return (state.Workers.ContainsKey((ulong)number) ? random.Next(14) : 0) switch
        {
            0 => new RegisterWorker(
                $"w{number}-{random.Next(2)}:1", $"w{number}:2", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", ""), ""),
            1 => new CreateCollection(name, 4, Distance.Dot),
            2 => new DeleteCollection(name),
            3 => new UpdateSettings([new SettingValue("shards_per_collection", random.Next(1, 5))]),
            4 => new MarkWorkersUnhealthy(LivenessCheck.FindSilent(state, state.ClockUnixMs + random.Next(60_000), 0)),
            5 => new UpdateSettings([new SettingValue("trust_replicas", random.Next(2))]),
            6 => new MarkHungReplicas([new HungReplicas((ulong)number, [.. state.Workers[(ulong)number].Shards.Where(_ => random.Next(2) == 0)])]),
            7 => new DrainWorker((ulong)number),
            8 => new StartMoves(MovePlan.Next(state).Moves),
            _ => RandomHeartbeat(state, (ulong)number, random),
        };
    }

    private static RecordHeartbeat RandomHeartbeat(PlacementSnapshot state, ulong id, Random random)
    {
        var shards = state.Workers.GetValueOrDefault(id)?.Shards ?? [];
        var leaders = shards.Select(shard => new Domain.Workers.Heartbeats.ShardLeaderReport(
            shard, state.Shards[shard].Replicas[random.Next(state.Shards[shard].Replicas.Length)]));
        var progress = shards.Select(shard => new ShardProgressReport(shard, 1, state.Shards[shard].Epoch));
        var running = shards.Where(_ => random.Next(10) > 0);
        return new RecordHeartbeat(id, WorkerLoad.None with { VectorCount = random.Next(9) }, [.. running], [.. leaders], [], [.. progress]);
    }
}
