using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Tests.Moves;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Tests.Placement;

/// <summary>
/// The replication factor of a shard on workers 1, 2 and 3 is lowered to one. Worker 2 leads the shard. All workers now
/// send full snapshots, but some replicas got an empty snapshot earlier.
/// </summary>
public sealed class LastCopyTests
{
    private readonly TestCluster cluster = TestCluster.WithWorkers(0, new() { ShardsPerCollection = 1 });

    public LastCopyTests()
    {
        cluster.Do(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        for (var number = 1; number <= 3; number++)
        {
            cluster.Register(number, "", WorkerCapability.FullSnapshots);
            cluster.Beat((ulong)number);
        }

        cluster.Create("docs");
        cluster.UnixMs += cluster.Current.Settings.CatchUpIdleMs;
        Report(1, 3, 2);
        cluster.Do(new SetCollectionPlacement("docs", 1, CollectionPlacement.Anywhere, Forced: false));
    }

    [Fact]
    public void Trim_OfTheOnlyCompleteReplica_IsRefused()
    {
        cluster.Put(cluster.Shard(1) with { CompleteCopies = [2] });

        Trim().Reason.Should().Be(RejectionReason.Outdated);
    }

    [Fact]
    public void Trim_OfAReplicaThatLaterBecomesTheOnlyCompleteCopy_KeepsTheReplica()
    {
        Trim().Should().Be(CommandOutcome.Accepted(1));
        cluster.Put(cluster.Shard(1) with { CompleteCopies = [2] });

        Report(1, 3, 2);

        cluster.Shard(1).Replicas.Should().Equal(1, 2, 3);
    }

    private CommandOutcome Trim() =>
        cluster.Do(new StartMoves([new MoveStart(1, MoveKind.Trim, 2, 0, 1, CodedMessage.OfText("why"))]));

    private void Report(params ulong[] workers)
    {
        foreach (var id in workers)
        {
            OneMove.Beat(cluster, id, epoch: 1, index: 150);
        }
    }
}
