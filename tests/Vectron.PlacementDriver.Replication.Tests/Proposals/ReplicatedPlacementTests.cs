using System.Buffers;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Replication.Tests.Proposals;

public sealed class ReplicatedPlacementTests
{
    [Fact]
    public void Apply_UnsupportedFeatureLevel_ThrowsAndNamesBothLevels()
    {
        var entry = new ArrayBufferWriter<byte>();
        CommandBatchCodec.Write(new CommandBatch(1, [new Proposal(Guid.Empty, new RaiseFeatureLevel(2))]), FeatureLevels.First, entry);
        var placement = new ReplicatedPlacement(maxFeatureLevel: 1);

        var apply = () => placement.Apply(new AppliedEntry(1, 1, new ReadOnlySequence<byte>(entry.WrittenMemory), null));

        apply.Should().Throw<UnreadableStateException>().WithMessage("*at feature level 2*-max-feature-level 1*")
            .Which.IsFeatureLevelTooHigh.Should().BeTrue();
        placement.Current.FeatureLevel.Should().Be(1, "the unsupported level must not be applied");
    }

    [Fact]
    public void Restore_UnsupportedFeatureLevel_IsRefused()
    {
        using var snapshot = new MemoryStream();
        SnapshotCodec.Write(PlacementSnapshot.Empty with { FeatureLevel = 2 }, snapshot);
        snapshot.Position = 0;

        var restore = () => new ReplicatedPlacement(maxFeatureLevel: 1).Restore(snapshot, 1, 1);

        restore.Should().Throw<InvalidDataException>().WithMessage("*at feature level 2*");
    }

    [Theory]
    [InlineData(12, 11, null)]
    [InlineData(12, 12, null)]
    [InlineData(11, 12, "node 4 (version 0.1.0) supports feature levels up to 11, but the cluster is at level 12: *")]
    public void FindFeatureLevelProblem_ForAJoiningNode_ReportsAProblemOnlyIfTheClusterLevelIsTooHigh(uint maxSupportedLevel, int clusterLevel, string? expectedPattern)
    {
        var node = new NodeIdentity { NodeId = 4, Version = "0.1.0", MaxFeatureLevel = maxSupportedLevel };

        var problem = PeerHelloClient.FindFeatureLevelProblem(node, clusterLevel);

        if (expectedPattern is null)
        {
            problem.Should().BeNull();
        }
        else
        {
            problem.Should().Match(expectedPattern);
        }
    }

    [Fact]
    public void Apply_FirstEntryOfATerm_RecordsWhenItsLeaderBegan()
    {
        var placement = new ReplicatedPlacement();

        long Apply(long index, long term, long unixMs)
        {
            var entry = new ArrayBufferWriter<byte>();
            CommandBatchCodec.Write(new CommandBatch(unixMs, [new Proposal(Guid.Empty, new RaiseFeatureLevel(2))]), FeatureLevels.First, entry);
            placement.Apply(new AppliedEntry(index, term, new ReadOnlySequence<byte>(entry.WrittenMemory), null));
            return placement.Current.LeaderSinceUnixMs;
        }

        new[] { Apply(1, 1, 1_000), Apply(2, 1, 2_000), Apply(3, 2, 3_000), Apply(4, 2, 4_000) }.Should().Equal(1_000, 1_000, 3_000, 3_000);
    }
}
