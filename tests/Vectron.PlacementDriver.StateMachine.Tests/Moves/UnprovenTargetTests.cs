using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Tests.Copies;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using static Vectron.PlacementDriver.StateMachine.Copies.CopyReason;
using static Vectron.PlacementDriver.StateMachine.Tests.Copies.IdleShardFixture;

namespace Vectron.PlacementDriver.StateMachine.Tests.Moves;

/// <summary>A move from worker 1 to 4 waits for a scrub, which cannot read the source or finds no vectors.</summary>
public sealed class UnprovenTargetTests
{
    private const string ConfirmAdvice =
        "If all empty shards of worker 4 should be empty, run 'vectron-pd worker confirm 4 --allow-empty'";

    [Theory]
    [InlineData(FeatureLevels.Newest, true)]
    [InlineData(Level11.DeadSources - 1, false)]
    public void CleanScrubOfTheOthers_WhenTheSourceIsDown_EndsTheMove(int featureLevel, bool ends)
    {
        var fixture = StartWithDeadSource(featureLevel);

        Scrub(fixture, [2, 3, 4]);
        fixture.Run(minutes: 2, LastWrite, deadId: 1);

        fixture.Shard.Replicas.Contains(1UL).Should().Be(!ends);
    }

    [Fact]
    public void CleanScrubOfTheOthers_ClearsNothingButTheTargetsReason()
    {
        var fixture = StartWithDeadSource();
        fixture.Cluster.SetReasons(1, Gap, 3, 4);

        Scrub(fixture, [2, 3, 4]);

        fixture.Reasons.Should().Equal(None, None, Gap, None);
        fixture.Shard.Scrub.Should().BeEquivalentTo(new { ComparedRevision = 0, CleanUnixMs = 0 });
    }

    [Theory]
    [InlineData("the source is only silent")]
    [InlineData("the source is in maintenance")]
    [InlineData("no other copy is proven")]
    [InlineData("a replica was not read")]
    [InlineData("the copies differ")]
    [InlineData("the source is known to hold more")]
    [InlineData("a copy is marked")]
    [InlineData("the scrub is older than the reason")]
    [InlineData("the members have changed")]
    public void ScrubOfTheOthers_ProvesNothing_If(string condition)
    {
        var fixture = StartWaiting();
        var (cluster, scrub) = (fixture.Cluster, CreateScrub(fixture, [2, 3, 4]));
        if (condition == "the source is known to hold more")
        {
            Scrub(fixture, [1, 2], differences: [new CopyDifference(WorkerId: 2, HolderId: 1)]);
        }

        cluster.MarkUnhealthy(1);
        if (condition != "the source is only silent")
        {
            cluster.MarkDown(1);
        }

        switch (condition)
        {
            case "the source is in maintenance":
                cluster.Apply(new SetWorkerMaintenance(1, cluster.UnixMs + 600_000)).IsAccepted.Should().BeTrue();
                break;
            case "no other copy is proven":
                cluster.SetReasons(1, Doubt, 2, 3, 4);
                scrub = CreateScrub(fixture, [2, 3, 4]);
                break;
            case "a replica was not read":
                scrub = scrub with { CheckedWorkerIds = [2, 4] };
                break;
            case "the copies differ":
                scrub = scrub with { Result = scrub.Result! with { Differences = [new CopyDifference(3, 2)] } };
                break;
            case "a copy is marked":
                cluster.Apply(new MarkCopies(3, [1])).IsAccepted.Should().BeTrue();
                break;
            case "the scrub is older than the reason":
                scrub = scrub with { Result = scrub.Result! with { Revision = 1 } };
                break;
            case "the members have changed":
                scrub = scrub with { Epoch = scrub.Epoch - 1 };
                break;
        }

        cluster.Apply(new RecordScrub([scrub])).IsAccepted.Should().BeTrue();

        fixture.Reasons[3].Should().NotBe(None);
    }

    [Fact]
    public void Target_ThatTheOthersOutvote_DoesNotReplaceTheDeadSource()
    {
        var fixture = StartWithDeadSource();
        var scrub = CreateScrub(fixture, [2, 3, 4]);
        var result = scrub.Result! with { Findings = [new CopyFinding(4, CopyVerdict.Lacking, HeldPercent: 50)] };

        fixture.Cluster.Apply(new RecordScrub([scrub with { Result = result }]));
        fixture.Run(minutes: 60, LastWrite, deadId: 1);

        fixture.Shard.Replicas.Should().Contain(1);
        fixture.State.GetFinding("moves-need-scrub").Should().BeNull();
        fixture.State.GetFinding("copies-marked").Should().NotBeNull();
    }

    [Fact]
    public void Doctor_WhenTheSourceIsDown_AsksForAScrubWithoutItAndCoversAnEmptyShard() =>
        GetAdvice(StartWithDeadSource()).Should().StartWith("run 'vectron-pd scrub docs'")
            .And.Contain(ConfirmAdvice)
            .And.EndWith("The dead copies on worker 1 may stay unchecked");

    [Fact]
    public void Doctor_WhenAScrubNeedsTheDeadSource_SaysToBringItBack()
    {
        var fixture = StartWithDeadSource();
        fixture.Cluster.SetReasons(1, Doubt, 2, 3, 4);

        GetAdvice(fixture).Should().Contain("first bring worker 1 back. Only if a disk is gone")
            .And.EndWith("'vectron-pd worker disk-lost 1' instead");
    }

    [Fact]
    public void Doctor_WhenAScrubNeedsADeadWorkerWithoutFullSnapshots_WarnsOfGivingUpItsDisk()
    {
        var fixture = new SingleShardFixture();
        fixture.Cluster.SetReasons(1, Doubt, 2);
        fixture.Cluster.MarkDown(1);

        fixture.State.GetFinding("copies-unproven")!.Advice.Should()
            .Contain("disk-lost 1' instead. But without full_snapshots, new replicas start empty");
    }

    [Fact]
    public void Doctor_AfterAScrubHasFoundNoVectors_NamesTheConfirmationThatEndsTheMove()
    {
        var fixture = StartWaiting();
        GetAdvice(fixture).Should().NotContain("--allow-empty");
        var scrub = CreateScrub(fixture, checkedIds: []);

        fixture.Cluster.Apply(new RecordScrub([scrub with { Result = scrub.Result! with { IsEmpty = true } }]));
        fixture.Run(minutes: 2, LastWrite);

        fixture.Shard.Replicas.Should().Equal(1, 2, 3, 4);
        GetAdvice(fixture).Should().Contain(ConfirmAdvice).And.NotContain("vectron-pd scrub");

        fixture.Cluster.Apply(new ConfirmCopies(4, fixture.State.Revision, [new CheckedShard(1, fixture.Shard.Epoch)]));
        fixture.Run(minutes: 2, LastWrite);

        fixture.Shard.Replicas.Should().Equal(2, 3, 4);
    }

    private static string GetAdvice(IdleShardFixture fixture) => fixture.State.GetFinding("moves-need-scrub")!.Advice;

    private static IdleShardFixture StartWaiting(int featureLevel = FeatureLevels.Newest)
    {
        var fixture = new IdleShardFixture(featureLevel: featureLevel);
        fixture.DrainUntilCatchingUp();
        fixture.Restart(2);
        fixture.Run(minutes: 2, LastWrite);
        fixture.Reasons.Should().Equal(None, None, None, Late);
        return fixture;
    }

    private static IdleShardFixture StartWithDeadSource(int featureLevel = FeatureLevels.Newest)
    {
        var fixture = StartWaiting(featureLevel);
        fixture.Cluster.MarkDown(1);
        fixture.Run(minutes: 2, LastWrite, deadId: 1);
        fixture.State.GetReplica(fixture.Shard, 1).IsDead.Should().BeTrue();
        return fixture;
    }

    private static ScrubbedShard CreateScrub(IdleShardFixture fixture, ImmutableArray<ulong> checkedIds) =>
        new(1, fixture.Shard.Epoch, checkedIds, [], new ScrubResult(fixture.State.Revision, LastWrite, [], []));

    private static void Scrub(
        IdleShardFixture fixture, ImmutableArray<ulong> checkedIds, ImmutableArray<CopyDifference>? differences = null)
    {
        var scrub = CreateScrub(fixture, checkedIds);
        var result = scrub.Result! with { Differences = differences ?? [] };
        fixture.Cluster.Apply(new RecordScrub([scrub with { Result = result }])).IsAccepted.Should().BeTrue();
    }
}
