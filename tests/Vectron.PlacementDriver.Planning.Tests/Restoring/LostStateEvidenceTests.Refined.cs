using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Restoring;

/// <content>The rules of <see cref="Level10.RefinedLostStates"/>.</content>
public sealed partial class LostStateEvidenceTests
{
    private const int Refined = Level10.RefinedLostStates;

    [Theory]
    [InlineData("write")]
    [InlineData(WorkerCapability.SearchOnly)]
    public void OldWorker_WhoseIdWasGivenToAnother_IsRefusedAndDisturbsNobody(string capability)
    {
        cluster.Register(1, "", capability).Id.Should().Be(1);
        cluster.SendHeartbeat(1);
        StartWorker(2);
        cluster.Apply(OldHeartbeat);
        CreateFirstShard().Should().BeGreaterThan(OldId);
        var owner = cluster.Worker(1);
        Wait(cluster.Current.Settings.UnhealthyAfterMs);

        var refusal = cluster.Apply(OldHeartbeat with { WorkerId = 1 });

        refusal.Message.ToString().Should().Match($"worker '1' runs shard {OldId}, which this cluster never created*");
        cluster.Worker(1).Should().Be(owner);
        Loss!.Severity.Should().Be(Severity.Error);
        cluster.SendHeartbeat(1).IsAccepted.Should().BeTrue();
    }

    [Theory]
    [InlineData(Refined - 1)]
    [InlineData(Refined)]
    public void OldShard_GetsNoList_UntilAFreezeIsEndedByForce(int level)
    {
        cluster = RestoreSteps.CreateCluster(level);
        var basicHeartbeat = TestCluster.Heartbeat(1) with { Leaders = [new ShardLeaderReport(7, 1)] };
        StartWorker(1);
        cluster.Apply(OldHeartbeat);
        var ownHeartbeat = TestCluster.Heartbeat(1) with { RunningShards = [CreateFirstShard()] };

        cluster.ExplainLostShard(basicHeartbeat).Should().Contain("shard 7");
        cluster.ExplainLostShard(ownHeartbeat).Should().BeNull();

        cluster.Apply(new DeclareRestore("discard the old shards"));
        cluster.Apply(new LeaveFreeze(Force: true)).IsAccepted.Should().BeTrue();
        cluster.Apply(basicHeartbeat).IsAccepted.Should().BeTrue();
        cluster.ExplainLostShard(basicHeartbeat).Should().BeNull();
        cluster.Worker(1).AreAssignmentsWithheld.Should().BeFalse();
    }

    [Theory]
    [InlineData(Refined - 1, true)]
    [InlineData(Refined, false)]
    public void Skip_RaisesTheAssignmentsEpoch_OnlyAtTheEarlierLevel(int level, bool raises)
    {
        cluster = RestoreSteps.CreateCluster(level);
        cluster.Apply(OldHeartbeat);

        StartWorker(1);

        (cluster.Current.AssignmentsEpoch > EpochBump.Increment).Should().Be(raises);
    }

    [Theory]
    [InlineData(Refined - 1, Severity.Error)]
    [InlineData(Refined, Severity.Warning)]
    public void OwnRetiredDisk_AfterAReset_IsNoSign(int level, Severity severity)
    {
        cluster = RestoreSteps.CreateCluster(level);
        cluster.Apply(Hints["backup"]);
        var id = StartWorker(1);
        CreateFirstShard();
        cluster.Apply(new DeclareDiskLost(id)).IsAccepted.Should().BeTrue();

        RegisterUsedDisk(1).IsAccepted.Should().BeFalse();

        Loss!.Severity.Should().Be(severity);
    }

    [Fact]
    public void RetiredAddress_BeforeTheFirstShard_IsASign()
    {
        cluster.Apply(new DeclareDiskLost(StartWorker(1))).IsAccepted.Should().BeTrue();

        RegisterUsedDisk(1).IsAccepted.Should().BeFalse();

        Loss!.Severity.Should().Be(Severity.Error);
    }

    [Theory]
    [InlineData(Refined - 1, false)]
    [InlineData(Refined, true)]
    public void KnownWorker_WithAUsedDisk_IsASignBeforeTheFirstShard(int level, bool isSign)
    {
        cluster = RestoreSteps.CreateCluster(level);
        StartWorker(1);

        RegisterUsedDisk(1).Id.Should().Be(1);
        cluster.SendHeartbeat(1);

        (Loss is not null).Should().Be(isSign);
        (CreateFirstShard() > EpochBump.Increment).Should().Be(isSign);
    }

    [Fact]
    public void KnownWorker_WithAUsedDisk_DoesNotProlongTheWarningAfterTheFirstShard()
    {
        cluster.Apply(Hints["backup"]);
        StartWorker(1);
        CreateFirstShard();
        var signs = cluster.Current.LostStateSigns;
        cluster.UnixMs += TimeSpan.MillisecondsPerHour;

        RegisterUsedDisk(1).IsAccepted.Should().BeTrue();

        cluster.Current.LostStateSigns.Should().Be(signs);
    }

    // Each word is a call of an unknown worker: "runs" with shards, or "disk" with has_data.
    [Theory]
    [InlineData("runs7 runs8", true)]
    [InlineData("disk7 disk8", true)]
    [InlineData("disk7 runs8", true)]
    [InlineData("runs7 disk8 runs7", true)]
    [InlineData("runs7 runs7", false)]
    [InlineData("disk7 disk7", false)]
    [InlineData("runs7 disk7 disk7", false)]
    public void UnknownWorkers_OnTheFirstDay_AreASignIfThereAreTwo(string calls, bool isSign)
    {
        StartWorker(1);
        CreateFirstShard().Should().Be(1);
        cluster.UnixMs += TimeSpan.MillisecondsPerDay - TimeSpan.MillisecondsPerMinute;

        Call(calls);

        (Loss is not null).Should().Be(isSign);
        (StartWorker(2) > EpochBump.Increment).Should().Be(isSign);
        (cluster.Current.NextShardId > EpochBump.Increment).Should().Be(isSign);
    }

    [Fact]
    public void LateSign_NamesTheEarlyCollections_AndSkipsOnce()
    {
        StartWorker(1);
        CreateFirstShard();
        Call("runs7 runs8");
        var nextShardId = cluster.Current.NextShardId;
        Call("disk9 runs7");
        cluster.Current.NextShardId.Should().Be(nextShardId);
        Wait(cluster.Current.Settings.UnhealthyAfterMs);
        cluster.CreateCollection("later").IsAccepted.Should().BeTrue();

        Loss!.Problem.Should().Match("*The collection 'docs' may hold foreign vectors*");
        Loss.Advice.Should().NotContain("do nothing");

        cluster.DeleteCollection("docs");
        Loss!.Problem.Should().NotContain("foreign vectors");
    }

    [Theory]
    [InlineData("a day later")]
    [InlineData("restored")]
    [InlineData("imported")]
    [InlineData("upgraded")]
    public void TwoUnknownWorkers_InAnEstablishedCluster_AreStrangers(string kind)
    {
        if (kind == "restored")
        {
            Backup.FirstDay.Should().NotBeNull();
            cluster.Restore(Backup).IsAccepted.Should().BeTrue();
        }
        else if (kind == "imported")
        {
            cluster.Apply(ImportSamples.ValidImport).IsAccepted.Should().BeTrue();
        }
        else if (kind == "upgraded")
        {
            cluster = TestCluster.WithOneShard(featureLevel: Refined - 1);
            Call("runs7 runs8");
            cluster.Apply(new RaiseFeatureLevel(Refined)).IsAccepted.Should().BeTrue();
        }
        else
        {
            cluster = TestCluster.WithOneShard();
            cluster.UnixMs += TimeSpan.MillisecondsPerDay;
        }

        Call("runs77 runs88 disk77 disk88");

        cluster.Current.LostStateSigns.Should().BeNull();
    }

    private CommandOutcome RegisterUsedDisk(int number) => cluster.Register(number, "", WorkerCapability.HasData);

    // The nodes restart from a snapshot after each call.
    private void Call(string calls)
    {
        foreach (var call in calls.Split(' '))
        {
            var number = int.Parse(call[4..], provider: null);
            var outcome = call.StartsWith("runs", StringComparison.Ordinal)
                ? cluster.SendHeartbeat((ulong)number, (Shard: 1, Leader: 1))
                : RegisterUsedDisk(number);
            outcome.IsAccepted.Should().BeFalse();
            cluster.Machine.Restore(SnapshotCodec.Read(new MemoryStream(RestoreSteps.Serialize(cluster.Current))));
        }
    }
}
