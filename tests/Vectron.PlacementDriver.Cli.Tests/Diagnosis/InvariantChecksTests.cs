using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

/// <summary>Tests which violations <c>verify</c> finds in invalid states.</summary>
public sealed class InvariantChecksTests
{
    [Fact]
    public void Run_OfAValidState_FindsNothing() => InvariantChecks.Run(CreateSnapshot(1)).Should().BeEmpty();

    [Fact]
    public void CheckKeyRanges_OfManyCollections_ReadsEachShardOnce()
    {
        var collections = Enumerable.Range(0, 100).Select(i => new CollectionView { Name = $"c{i}" }).ToArray();
        var readCount = 0;
        var shards = collections.Skip(1).Select(collection =>
        {
            readCount++;
            return new ShardView { Collection = collection.Name, KeyRangeEnd = ulong.MaxValue };
        });

        InvariantChecks.CheckKeyRanges(collections, shards).Should().ContainSingle()
            .Which.What.Should().Be("the key ranges of c0 end before the last key");
        readCount.Should().Be(99);
    }

    [Theory]
    [InlineData("gap", "keys", "a gap or an overlap")]
    [InlineData("overlap", "keys", "a gap or an overlap")]
    [InlineData("end", "keys", "end before the last key")]
    [InlineData("no-replica", "replicas", "has no replicas, or two on one worker")]
    [InlineData("replica-twice", "replicas", "has no replicas, or two on one worker")]
    [InlineData("worker-unknown", "replicas", "which does not exist")]
    [InlineData("leader-elsewhere", "leader", "which is not one of its replicas")]
    public void Run_OfAnInvalidState_ReportsTheViolation(string violation, string check, string problem)
    {
        var picture = CreateSnapshot(1, state =>
        {
            var lastShard = state.Shards[1];
            switch (violation)
            {
                case "gap": lastShard.KeyRangeStart++; break;
                case "overlap": lastShard.KeyRangeStart--; break;
                case "end": lastShard.KeyRangeEnd--; break;
                case "no-replica": lastShard.Replicas.Clear(); lastShard.LeaderId = 0; break;
                case "replica-twice": lastShard.Replicas.Add(1); break;
                case "worker-unknown": lastShard.Replicas.Add(9); break;
                default: lastShard.LeaderId = 3; break;
            }
        });

        var finding = InvariantChecks.Run(picture).Should().ContainSingle().Subject;

        finding.Check.Should().Be(check);
        finding.What.Should().Contain(problem);
    }

    [Fact]
    public void Compare_ValidChangesAtALaterRevision_FindsNothing() =>
        InvariantChecks.Compare("a", CreateSnapshot(1), "b", CreateSnapshot(2, state =>
        {
            state.Shards[1].Epoch++;
            state.Shards[1].Replicas.Add(3);
            state.Shards[0].LeaderId = 2;
        })).Should().BeEmpty();

    [Theory]
    [InlineData(1, "leader")]
    [InlineData(1, "worker")]
    [InlineData(1, "missing")]
    [InlineData(2, "replicas")]
    [InlineData(2, "keys")]
    public void Compare_OfStatesThatDiffer_ReportsTheDifference(long revision, string difference) =>
        InvariantChecks.Compare("a", CreateSnapshot(1), "b", CreateSnapshot(revision, state =>
        {
            var lastShard = state.Shards[1];
            switch (difference)
            {
                case "leader": lastShard.LeaderId = 2; break;
                case "worker": state.Workers[0].RaftAddress = "elsewhere:2"; break;
                case "missing": state.Shards.RemoveAt(1); break;
                case "replicas": lastShard.Replicas.Add(3); break;
                default: lastShard.KeyRangeStart++; break;
            }
        })).Should().ContainSingle().Which.Check.Should().Be("nodes-differ");

    [Fact]
    public void Compare_OfAnotherCluster_ReportsTheMismatch() =>
        InvariantChecks.Compare("a", CreateSnapshot(1), "b", CreateSnapshot(1, clusterUid: "another")).Should().ContainSingle();

    private static ClusterPicture CreateSnapshot(long revision, Action<StateView>? change = null, string clusterUid = "one")
    {
        const ulong HalfOfKeySpace = 1UL << 63;
        var state = new StateView
        {
            Workers = { new WorkerView { WorkerId = 1, RaftAddress = "w1:2" }, new WorkerView { WorkerId = 2, RaftAddress = "w2:2" }, new WorkerView { WorkerId = 3, RaftAddress = "w3:2" } },
            Collections = { new CollectionView { Name = "docs" } },
            Shards =
            {
                new ShardView { ShardId = 1, Collection = "docs", KeyRangeStart = 0, KeyRangeEnd = HalfOfKeySpace - 1, Epoch = 1, LeaderId = 1, Replicas = { 1, 2 } },
                new ShardView { ShardId = 2, Collection = "docs", KeyRangeStart = HalfOfKeySpace, KeyRangeEnd = ulong.MaxValue, Epoch = 1, LeaderId = 1, Replicas = { 1, 2 } },
            },
        };
        change?.Invoke(state);
        return ClusterPicture.Empty.WithChanges(state).WithRevisionFrom(new WatchResponse { Revision = revision, ClusterUid = clusterUid });
    }
}
