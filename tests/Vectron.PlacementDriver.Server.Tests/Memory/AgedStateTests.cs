using System.Collections.Immutable;
using Vectron.PlacementDriver.Server.Defences.Memory;
using Vectron.PlacementDriver.Server.Tests.Watching;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Peers;
using Vectron.PlacementDriver.StateMachine.Rerankers;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Memory;

/// <summary>Compares the estimate with what the records of an old cluster really take after a start.</summary>
public sealed class AgedStateTests
{
    private const int ShardCount = 200;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void FormerHosts_AreCountedAtTheirRealSize(bool hasRareMembers)
    {
        var (young, aged) = (LoadWithFormerHosts(1, hasRareMembers), LoadWithFormerHosts(41, hasRareMembers));

        var realBytes = Measure(aged) - Measure(young);

        aged.FormerHostCount.Should().Be(41 * ShardCount);
        ((double)MemoryEstimate.Of(aged) - MemoryEstimate.Of(young))
            .Should().BeApproximately(realBytes, realBytes * 0.02);
    }

    // A node keeps four chunks for each of its processors, so none may have a table of former workers of its own.
    [Fact]
    public void Loading_KeepsLittleInEachChunk()
    {
        var (young, aged) = (LoadChunk(shardId => 100), LoadChunk(shardId => 100 + (20 * shardId)));

        HeapWalker.Measure(aged.Chunk, shared: (aged.State, young.Chunk)).Should().BeLessThan(200_000);
    }

    [Fact]
    public void AVeryOldState_HasRoomToInstallASnapshotBesideIt()
    {
        var young = BusyFleet.Create(workerCount: 3, ShardCount);
        var aged = young with { FormerHostCount = 100_000_000 };

        var addedBytes = MemoryEstimate.Of(aged) - MemoryEstimate.Of(young);

        addedBytes.Should().BeCloseTo(2 * RecordSize.OfFormerHost * aged.FormerHostCount, 2 << 20);
    }

    [Fact]
    public void FormerWorkersAndNodes_AddAtLeastTheirRealSize() => AssertCounted(cluster =>
    {
        RepeatedCommands.ByName["DropWorkers"].Play(cluster);
        var address = $"{cluster.Text()}:1";
        cluster.Apply(new RegisterPeer((ulong)cluster.Round, address, address, new string('b', 32), "1.0.0"));
    });

    [Fact]
    public void Events_AddAtLeastTheirRealSize() => AssertCounted(cluster =>
    {
        cluster.Apply(new UpdateSettings([new SettingValue("history_kept", 1_000 + cluster.Round)], "alice@host"));
        cluster.Apply(RepeatingCluster.CreateRegistration("worker-1"));
        cluster.Beat(1);
        RepeatedCommands.ByName["MoveByHand"].Play(cluster);
    });

    [Theory]
    [InlineData("ChangeRules")]
    [InlineData("Pause")]
    public void EventsWithLongTexts_AddAtLeastTheirRealSize(string round) => AssertCounted(cluster =>
    {
        cluster.Apply(new UpdateSettings([new SettingValue("history_kept", 1_000)], "alice@host"));
        RepeatedCommands.ByName[round].Play(cluster);
    });

    [Fact]
    public void RulesAndRerankersWithLongLists_AddAtLeastTheirRealSize() => AssertCounted(cluster =>
    {
        ImmutableArray<string> texts = [.. Enumerable.Range(0, 64).Select(cluster.Text)];
        var options = new CollectionOptions(Shards: 1, ReplicationFactor: 1, new([], [], texts), false, false);
        cluster.Apply(new CreateCollection($"tenant-{cluster.Round}", 4, Distance.Cosine) { Options = options });
        cluster.Apply(new RegisterReranker($"reranker-{cluster.Round}:1", texts, new(0, 0, 0), new("", "", "")));
    });

    [Fact]
    public void AFullHistory_IsCountedAlikeBeforeAndAfterAStart()
    {
        var cluster = new RepeatingCluster();
        cluster.Populate();
        for (cluster.Round = 1; cluster.Round <= 15; cluster.Round++)
        {
            RepeatedCommands.ByName["ChangeRules"].Play(cluster);
        }

        cluster.Apply(new UpdateSettings([new SettingValue("history_kept", 5)], "alice@host"));
        RepeatedCommands.ByName["ChangeRules"].Play(cluster);

        cluster.State.History.Count.Should().Be(5);
        cluster.State.History.EstimatedBytes.Should().Be(Reload(cluster.State).History.EstimatedBytes);
    }

    [Fact]
    public void ABackupThatIsBeingReceived_AddsItsSize()
    {
        var cluster = new RepeatingCluster();
        var before = cluster.State;

        RepeatedCommands.ByName["FailRestore"].Play(cluster);

        var addedBytes = MemoryEstimate.Of(cluster.State) - MemoryEstimate.Of(before);
        addedBytes.Should().BeGreaterThanOrEqualTo(cluster.State.IncomingBackup!.TotalBytes).And.BeGreaterThan(60_000);
    }

    private static void AssertCounted(Action<RepeatingCluster> playRound)
    {
        var cluster = new RepeatingCluster();
        cluster.Populate();
        var states = new List<PlacementSnapshot>();
        for (cluster.Round = 1; cluster.Round <= 30; cluster.Round++)
        {
            playRound(cluster);
            states.Add(cluster.State);
        }

        var (young, aged) = (Reload(states[9]), Reload(states[^1]));
        var realBytes = Measure(aged) - Measure(young);
        realBytes.Should().BeGreaterThan(10_000);
        (MemoryEstimate.Of(aged) - MemoryEstimate.Of(young)).Should().BeInRange(realBytes, 3 * realBytes);
    }

    // A shard with a rare member is read by the serializer, and any other by the fast reader.
    private static PlacementSnapshot LoadWithFormerHosts(int count, bool hasRareMembers)
    {
        var state = BusyFleet.Create(workerCount: 3, ShardCount);
        var shards = state.Shards.Values.Select(shard =>
            shard with { FormerHosts = CreateFormerHosts(100, count), PreferredLeaderId = hasRareMembers ? 1UL : 0 });
        return Reload(state with { Shards = state.Shards.SetItems(shards.ToDictionary(shard => shard.Id)) });
    }

    // Without parallel parsing, one chunk is used for all lines.
    private static (SnapshotChunk Chunk, PlacementSnapshot State) LoadChunk(Func<int, int> getFirstWorkerId)
    {
        var state = BusyFleet.Create(workerCount: 3, ShardCount);
        var shards = state.Shards.Values.Select(shard =>
            shard with { FormerHosts = CreateFormerHosts(getFirstWorkerId((int)shard.Id), count: 20) });
        using var snapshot = Save(state with { Shards = state.Shards.SetItems(shards.ToDictionary(each => each.Id)) });
        SnapshotChunk? lastChunk = null;
        var loaded = SnapshotCodec.Read(snapshot, chunks => chunks.Select(chunk => lastChunk = chunk.Parse()));
        return (lastChunk!, loaded);
    }

    private static ImmutableArray<FormerHost> CreateFormerHosts(int firstId, int count) =>
        [.. Enumerable.Range(firstId, count).Select(id => new FormerHost((ulong)id, $"worker-{id}:9191", true, 1))];

    private static PlacementSnapshot Reload(PlacementSnapshot state)
    {
        using var snapshot = Save(state);
        return SnapshotCodec.Read(snapshot);
    }

    private static MemoryStream Save(PlacementSnapshot state)
    {
        var snapshot = new MemoryStream();
        SnapshotCodec.Write(state, snapshot);
        snapshot.Position = 0;
        return snapshot;
    }

    private static long Measure(PlacementSnapshot state) => HeapWalker.Measure(state, shared: PlacementSnapshot.Empty);
}
