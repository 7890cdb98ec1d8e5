using System.Collections.Immutable;
using Google.Protobuf;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Rpc.Collections;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Copies;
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

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

public sealed class CollectionStatusCacheTests
{
    private const int WorkerCount = 5;
    private const ulong SearchOnlyWorkerId = WorkerCount;

    private readonly FakeTimeProvider time = new();
    private readonly InMemoryReplicationHost replication;
    private readonly CollectionStatusCache cache;

    public CollectionStatusCacheTests()
    {
        replication = new InMemoryReplicationHost(time);
        cache = new CollectionStatusCache(replication);
        replication.Apply(new UpdateSettings([new SettingValue("shards_per_collection", 2)]));
        for (var id = 1UL; id <= WorkerCount; id++)
        {
            replication.Apply(CreateRegistration(id));
            replication.Apply(CreateHeartbeat(id));
        }

        replication.Apply(new CreateCollection("docs", 4, Distance.Cosine));
        SendHeartbeats();
    }

    private PlacementSnapshot State => replication.Current;

    public static TheoryData<int> RandomSeeds => [.. Seeds.Take(4)];

    [Theory]
    [MemberData(nameof(RandomSeeds))]
    [Trait("Category", "Long")]
    public void GetStatus_AfterEachRandomCommand_EqualsTheRebuiltResponse(int seed)
    {
        var random = new Random(seed);
        var (previous, hitCount, distinctAnswers) = (new Dictionary<string, GetCollectionStatusResponse>(), 0, new HashSet<ByteString>());
        for (var step = 0; step < 800; step++)
        {
            time.Advance(TimeSpan.FromMilliseconds(random.Next(2_000)));
            var command = CreateRandomCommand(random);
            replication.Apply(command);
            foreach (var (name, collection) in State.Collections)
            {
                var cached = cache.GetStatus(State, collection);
                Parse(cached).Should().Be(CollectionDescription.Of(State, collection), "step {0} applied {1}", step, command);
                hitCount += ReferenceEquals(cached, previous.GetValueOrDefault(name)) ? 1 : 0;
                previous[name] = cached;
                distinctAnswers.Add(cached.ToByteString());
            }
        }

        hitCount.Should().BeGreaterThan(100);
        distinctAnswers.Should().HaveCountGreaterThan(30);
    }

    [Fact]
    public void GetStatus_AfterSteadyHeartbeatsAndChangesOfOtherCollections_IsStillCached()
    {
        // The search-only worker enters the routes once it has had time to connect.
        time.Advance(TimeSpan.FromSeconds(10));
        SendHeartbeats();
        var cached = GetStatus();

        time.Advance(TimeSpan.FromSeconds(10));
        SendHeartbeats();
        replication.Apply(replication.BufferedHeartbeats.BuildDueCommand(State, replication.NowUnixMs)!);
        replication.Apply(new CreateCollection("other", 4, Distance.Cosine)).IsAccepted.Should().BeTrue();

        GetStatus().Should().BeSameAs(cached);
    }

    [Fact]
    public void GetStatus_ForAnEarlierState_NeitherUsesNorReplacesTheCachedResponse()
    {
        var (earlier, collection) = (State, State.Collections["docs"]);
        replication.Apply(new SetWorkerMaintenance(1, replication.NowUnixMs + 60_000));
        CollectionDescription.Of(State, collection).Should().NotBe(CollectionDescription.Of(earlier, collection));

        foreach (var state in new[] { earlier, State, earlier, State })
        {
            Parse(cache.GetStatus(state, collection)).Should().Be(CollectionDescription.Of(state, collection));
        }
    }

    [Fact]
    public void GetStatus_AfterASnapshotWasInstalled_IsRebuilt()
    {
        GetStatus();

        replication.Restore(State with { Workers = State.Workers.SetItem(1, State.Workers[1] with { GrpcAddress = "moved:1" }) });

        Parse(GetStatus()).Shards.SelectMany(shard => shard.ReplicaGrpcAddresses).Should().Contain("moved:1");
    }

    [Fact]
    public void GetStatus_OfManyCollections_StaysWithinTheMemoryLimit()
    {
        const int MaxBytes = 5_000;
        var smallCache = new CollectionStatusCache(replication, MaxBytes);
        for (var i = 0; i < 20; i++)
        {
            replication.Apply(new CreateCollection($"c{i}", 4, Distance.Cosine));

            smallCache.GetStatus(State, State.Collections[$"c{i}"]);

            smallCache.Bytes.Should().BeInRange(1, MaxBytes);
        }
    }

    private static GetCollectionStatusResponse Parse(GetCollectionStatusResponse response) => GetCollectionStatusResponse.Parser.ParseFrom(response.ToByteArray());

    private static RegisterWorker CreateRegistration(ulong id, int port = 1) => new(
        $"w{id}:{port}", $"w{id}:9", [id == SearchOnlyWorkerId ? WorkerCapability.SearchOnly : WorkerCapability.FullSnapshots], new(0, 0, 0), new("", "", ""), "");

    private GetCollectionStatusResponse GetStatus() => cache.GetStatus(State, State.Collections["docs"]);

    private void SendHeartbeats()
    {
        foreach (var id in State.Workers.Keys)
        {
            replication.Apply(CreateHeartbeat(id));
        }
    }

    private RecordHeartbeat CreateHeartbeat(ulong id, int leaderPosition = 0, ulong appliedIndex = 0)
    {
        var shards = (id == SearchOnlyWorkerId ? State.Shards.Keys : State.Workers[id].Shards).Select(shardId => State.Shards[shardId]).ToArray();
        return new(
            id,
            WorkerLoad.None,
            [.. shards.Select(shard => shard.Id)],
            [.. shards.Select(shard => new ShardLeaderReport(shard.Id, shard.Replicas[leaderPosition % shard.Replicas.Length]))],
            [.. shards.Select(shard => new ShardMembershipReport(shard.Id, shard.Epoch, shard.Replicas))],
            [.. shards.Select(shard => new ShardProgressReport(shard.Id, appliedIndex, shard.Epoch))]);
    }

    private Command CreateRandomCommand(Random random)
    {
        var worker = State.Workers[(ulong)random.Next(1, WorkerCount + 1)];
        var shard = State.Shards.Values.ElementAt(random.Next(State.Shards.Count));
        var appliedIndex = (ulong)Math.Max(0, (State.AppliedIndex / 4) - 20);
        ImmutableArray<SilentWorker> silent = [new(worker.Id, worker.LastHeartbeatUnixMs)];
        return random.Next(40) switch
        {
            0 => CreateRegistration(worker.Id, port: random.Next(1, 3)),
            1 or 2 => new MarkWorkersSuspect([new(worker.Id, replication.NowUnixMs)]),
            3 => new MarkWorkersUnhealthy(silent),
            4 or 5 => new SetWorkerMaintenance(worker.Id, random.Next(3) == 0 ? replication.NowUnixMs + 20_000 : 0),
            6 => new MarkHungReplicas([new HungReplicas(worker.Id, random.Next(2) == 0 ? [shard.Id] : [])]),
            7 => new MarkCopies(worker.Id, [shard.Id]),
            8 or 9 => new ConfirmCopies(worker.Id, State.Revision, [new CheckedShard(shard.Id, shard.Epoch)]),
            10 => new DrainWorker(worker.Id),
            11 or 12 => new UndrainWorker(worker.Id),
            13 => new UpdateSettings([new SettingValue("trust_replicas", random.Next(2))]),
            14 => new CreateCollection("other", random.Next(1, 9), Distance.Cosine),
            15 => new DeleteCollection("other"),
            16 or 17 => new MoveReplica(shard.Id, shard.Replicas[^1], worker.Id),
            18 => new ReviewMoves([shard.Id]),
            19 => CreateHeartbeat(worker.Id) with { RunningShards = [] },
            20 => CreateHeartbeat(worker.Id, leaderPosition: 1, appliedIndex),
            21 or 22 when replication.BufferedHeartbeats.BuildDueCommand(State, replication.NowUnixMs) is { } steadyHeartbeats => steadyHeartbeats,
            _ => CreateHeartbeat(worker.Id, leaderPosition: 0, appliedIndex),
        };
    }
}
