using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using static Vectron.PlacementDriver.StateMachine.Copies.CopyReason;

namespace Vectron.PlacementDriver.StateMachine.Tests.Upgrades;

/// <summary>The lists of feature level 4 become reasons, at the upgrade and when an older backup is restored.</summary>
public sealed class CopyReasonUpgradeTests
{
    [Theory]
    [InlineData(Level3.MarkedCopies)]
    [InlineData(Level4.ProvenRemovals)]
    public void Upgrade_KeepsMarksAndRoutes(int featureLevel)
    {
        var fixture = new SingleShardFixture(featureLevel: featureLevel);
        fixture.AddSearchOnlyWorker();
        fixture.LetWorker3MissWrites();
        fixture.MarkIncomplete(2, 6);
        fixture.RouteTargets.Should().Equal(1);

        fixture.Cluster.Apply(new RaiseFeatureLevel(Level5.CopyReasons));

        fixture.RouteTargets.Should().Equal(1);
        fixture.Reasons.Should().Equal(None, Lacking, Gap);
        fixture.Shard.GetMarkedWorkerIds().Should().Equal(2, 6);
        fixture.Shard.GetMissingVectorIds().Should().Equal("v2", "v6");
        (fixture.Shard.CompleteCopies, fixture.Shard.ProvenCopies, fixture.Shard.MarkedCopies).Should().Be((null, null, null));
    }

    [Theory]
    [InlineData(150, None)]
    [InlineData(151, Doubt)]
    [InlineData(300, Gap)]
    public void Upgrade_RightAfterARestart_FinishesTheCheckOfLevel4(ulong index, CopyReason reason)
    {
        var fixture = new SingleShardFixture(featureLevel: Level4.ProvenRemovals);
        fixture.Cluster.Register(3);
        fixture.ReportAppliedIndex(index, 1, 2, 3);

        fixture.Cluster.Apply(new RaiseFeatureLevel(Level5.CopyReasons));

        fixture.Reasons.Should().Equal(None, None, reason);
        fixture.Cluster.Worker(3).HasJustRestarted.Should().BeFalse();
    }

    [Fact]
    public void Snapshot_StoresReasonsAndSurplusByName()
    {
        var fixture = new SingleShardFixture();
        fixture.Cluster.SetShard(fixture.Shard with { CopyRecords = [new(3, Stale, 7, HeldMost: true)], Surplus = new(8, AcceptsLoss: true) });
        using var bytes = new MemoryStream();

        SnapshotCodec.Write(fixture.State, bytes);

        Encoding.UTF8.GetString(bytes.ToArray()).Should().Contain(
            """
            "copyRecords":[{"workerId":3,"reason":"stale","revision":7,"heldMost":true}],"surplus":{"revision":8,"acceptsLoss":true}
            """);
        SnapshotCodec.Read(new MemoryStream(bytes.ToArray())).Shards[1].Surplus.Should().Be(fixture.Shard.Surplus);
    }

    [Theory]
    [InlineData(Level4.ProvenRemovals, true, false, Doubt)]
    [InlineData(Level4.ProvenRemovals, false, false, Gap)]
    [InlineData(Level4.ProvenRemovals, false, true, Lacking)]
    [InlineData(Level3.MarkedCopies, false, false, Gap)]
    public void Backup_WithLists_KeepsCopiesOutOfTheRoutes(
        int format, bool isComplete, bool isMarked, CopyReason restored)
    {
        var fixture = new SingleShardFixture();
        fixture.Cluster.SetShard(fixture.Shard with
        {
            CompleteCopies = isComplete ? [1, 2, 3] : [1, 2],
            ProvenCopies = [1, 2],
            MarkedCopies = isMarked ? [3] : null,
        });

        AssertRestoredReason(fixture, format, restored);
    }

    [Fact]
    public void Backup_WithReasons_KeepsThem()
    {
        var fixture = new SingleShardFixture();
        fixture.Cluster.SetReasons(1, Stale, 3);

        AssertRestoredReason(fixture, Level5.CopyReasons, Stale);
    }

    private static void AssertRestoredReason(SingleShardFixture fixture, int format, CopyReason restored)
    {
        fixture.Cluster.Machine.Restore(fixture.State with { Identity = new ClusterIdentity(1, new string('a', 32)) });
        using var backup = new MemoryStream();
        using (var zip = new GZipStream(backup, CompressionLevel.Fastest))
        {
            SnapshotCodec.Write(fixture.State, zip, format);
        }

        var cluster = new TestCluster();
        cluster.Machine.Restore(cluster.Current with { Identity = new ClusterIdentity(2, new string('b', 32)) });
        var restoreId = cluster.Apply(new BeginRestore("test")).Id;
        cluster.Apply(new AddRestorePart(restoreId, 0, [.. backup.ToArray()]));
        cluster.Apply(new FinishRestore(restoreId, 1, Convert.ToHexStringLower(SHA256.HashData(backup.ToArray())))).Message.ToString().Should().BeEmpty();

        cluster.Current.GetReplica(cluster.Shard(1), 3).Reason.Should().Be(restored);
        cluster.Current.GetReplica(cluster.Shard(1), 1).HasEvidence.Should().BeFalse();
    }
}
