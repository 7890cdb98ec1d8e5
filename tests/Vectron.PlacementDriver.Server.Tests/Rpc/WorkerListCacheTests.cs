using System.Collections.Immutable;
using Google.Protobuf;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Planning.Workers;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Rpc.Workers;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Generators;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

public sealed class WorkerListCacheTests
{
    private const int WorkerCount = 6;

    private readonly FakeTimeProvider time = new(DateTimeOffset.FromUnixTimeMilliseconds(1_000_000));
    private readonly InMemoryReplicationHost replication;
    private readonly WorkerListCache cache = new();

    public WorkerListCacheTests()
    {
        replication = new InMemoryReplicationHost(time);
        replication.Restore(BusyFleet.Create(WorkerCount, shardCount: 2));
    }

    public static TheoryData<int> RandomSeeds => [.. Seeds.Take(2)];

    private PlacementSnapshot State => replication.Current;

    [Theory]
    [MemberData(nameof(RandomSeeds))]
    [Trait("Category", "Long")]
    public void Parts_AfterRandomCommandsAndRestores_EqualAFreshlyBuiltList(int seed)
    {
        var random = new Random(seed);
        var earlierStates = new List<PlacementSnapshot> { State };
        var distinctCollections = new HashSet<string>();
        for (var step = 0; step < 300; step++)
        {
            time.Advance(TimeSpan.FromMilliseconds(random.Next(2_000)));
            if (step % 25 == 24)
            {
                // After going back, other collections get the same shard ids.
                var earlier = earlierStates[random.Next(earlierStates.Count)];
                replication.Restore(random.Next(2) == 0 ? earlier : WriteAndRead(earlier));
            }
            else
            {
                replication.Apply(CreateRandomCommand(random));
                earlierStates.Add(State);
            }

            // The cache does not see every state.
            if (random.Next(3) > 0)
            {
                var expected = BuildFreshList();
                Join(cache.GetParts(State)).Should().Equal(expected.ToByteArray(), "this is step {0}", step);
                distinctCollections.Add(string.Join(' ', expected.Workers.Select(worker => worker.Collections)));
            }
        }

        distinctCollections.Should().HaveCountGreaterThan(15);
    }

    [Fact]
    public void Parts_OfWorkersThatHaveNotChanged_AreShared()
    {
        var before = cache.GetParts(State);
        replication.Apply(new DrainWorker(1));

        var after = cache.GetParts(State);

        after.Zip(before, ReferenceEquals).Should().Equal(false, true, true, true, true, true);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void Parts_ThatWouldExceedTheSizeLimit_OmitTheCollections(int excessBytes, bool hasCollections)
    {
        var limited = new WorkerListCache(BuildFreshList().CalculateSize() - excessBytes);

        var workers = ListWorkersResponse.Parser.ParseFrom(Join(limited.GetParts(State))).Workers;

        workers.Should().HaveCount(WorkerCount).And.OnlyContain(worker => worker.Metadata["role"] == "write");
        workers.Any(worker => worker.Collections.Count > 0).Should().Be(hasCollections);
    }

    private static byte[] Join(ImmutableArray<byte[]> parts) => [.. parts.SelectMany(part => part)];

    private static PlacementSnapshot WriteAndRead(PlacementSnapshot state)
    {
        using var stream = new MemoryStream();
        SnapshotCodec.Write(state, stream);
        stream.Position = 0;
        return SnapshotCodec.Read(stream);
    }

    private ListWorkersResponse BuildFreshList() => new()
    {
        Workers =
        {
            State.Workers.Values.Select(
                worker => WorkerListing.Describe(worker, WorkerCollections.GetNames(State, worker))),
        },
    };

    private Command CreateRandomCommand(Random random)
    {
        var workers = State.Workers.Values.ToArray();
        var worker = workers[random.Next(workers.Length)];
        var name = $"collection-{random.Next(4)}";
        return random.Next(16) switch
        {
            0 or 1 or 2 => new CreateCollection(name, 4, Distance.Cosine),
            3 or 4 => new DeleteCollection(name),
            5 => BusyFleet.CreateRegistration((ulong)random.Next(1, WorkerCount + 3)),
            6 => worker.IsDraining ? new RemoveWorker(worker.Id) : new DrainWorker(worker.Id),
            7 => new UndrainWorker(worker.Id),
            8 => new SetWorkerMaintenance(worker.Id, replication.NowUnixMs + 5_000),
            9 => new MarkWorkersDown([new SilentWorker(worker.Id, worker.LastHeartbeatUnixMs)]),
            10 => new MoveReplica(worker.Shards.Max, worker.Id, workers[random.Next(workers.Length)].Id),
            _ => BusyFleet.CreateHeartbeat(State, worker.Id),
        };
    }
}
