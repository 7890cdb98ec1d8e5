using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Restoring;

namespace Vectron.PlacementDriver.StateMachine.Tests.Copies;

public sealed class InconclusiveScrubTests
{
    private readonly TestCluster cluster = TestCluster.WithOneShard();

    [Fact]
    public void Scrub_AtAnEarlierEpoch_IsOnlyAVisit()
    {
        cluster.SetShard(cluster.Shard(1) with { Epoch = 2 });
        var result = new ScrubResult(cluster.Current.Revision, 0, [], []);

        cluster.Apply(new RecordScrub([new ScrubbedShard(1, Epoch: 1, [1, 2, 3], [], result)]));

        cluster.Shard(1).Scrub!.VisitRevision.Should().Be(result.Revision);
        cluster.Shard(1).Scrub!.ComparedRevision.Should().Be(0);
    }

    [Fact]
    public void EmptyResult_OlderThanADifference_IsNotClean()
    {
        var scrub = new ScrubRecord
        {
            ComparedIds = [],
            Differences = [new CopyDifference(1, 2)],
            DifferencesRevision = cluster.Current.Revision + 1,
        };
        cluster.SetShard(cluster.Shard(1) with { Scrub = scrub });

        RecordEmptyResult();

        cluster.Shard(1).Scrub!.WasEmpty.Should().BeTrue();
        cluster.Shard(1).Scrub!.CleanUnixMs.Should().Be(0);
    }

    [Fact]
    public void EmptyResult_AfterARestore_CountsAsTheRequiredScrub()
    {
        cluster.SetShard(cluster.Shard(1) with { Epoch = EpochBump.Increment + 1 });

        RecordEmptyResult();

        cluster.Shard(1).NeedsScrub.Should().BeFalse();
    }

    private void RecordEmptyResult()
    {
        var result = new ScrubResult(cluster.Current.Revision, 0, [], []) { IsEmpty = true };
        cluster.Apply(new RecordScrub([new ScrubbedShard(1, cluster.Shard(1).Epoch, [], [], result)]));
    }
}
