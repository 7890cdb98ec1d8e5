using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Restoring;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Restoring;

/// <summary>A new cluster never gives out the ids of a state that its nodes have lost.</summary>
public sealed partial class LostStateEvidenceTests
{
    // The lost state had been restored several times, so its ids lie beyond any margin.
    private const ulong OldId = 50_000_000;

    private static readonly RecordHeartbeat OldHeartbeat = TestCluster.Heartbeat(OldId) with
    {
        RunningShards = [OldId],
    };

    private static readonly Dictionary<string, Command> Hints = new()
    {
        ["heartbeat"] = OldHeartbeat,
        ["basic heartbeat"] = TestCluster.Heartbeat(OldId) with { Leaders = [new ShardLeaderReport(OldId, OldId)] },
        ["backup"] = new RecordOldBackup(NodeId: 2, "w1:9191", OldId, OldId),
    };

    private TestCluster cluster = RestoreSteps.CreateCluster();

    public static TheoryData<string> HintNames => new(Hints.Keys);

    private static PlacementSnapshot Backup =>
        TestCluster.WithOneShard().Current with { Identity = RestoreSteps.NewIdentity };

    private Finding? Loss =>
        HealthReport.Of(cluster.Current).Findings.SingleOrDefault(finding => finding.CheckName == "lost-state");

    [Theory]
    [MemberData(nameof(HintNames))]
    public void Hint_AlsoAfterARestart_SkipsTheOldIdsOnce(string hint)
    {
        cluster.Apply(Hints[hint]);
        cluster.Machine.Restore(SnapshotCodec.Read(new MemoryStream(RestoreSteps.Serialize(cluster.Current))));

        var firstId = StartWorker(1);
        cluster.Apply(Hints[hint]);

        firstId.Should().BeGreaterThan(OldId + EpochBump.Increment);
        StartWorker(2).Should().Be(firstId + 1);
        CreateFirstShard().Should().BeGreaterThan(OldId + EpochBump.Increment);
    }

    [Theory]
    [MemberData(nameof(HintNames))]
    public void Hint_AfterWorkersHaveRegistered_StillSkipsTheShardIds(string hint)
    {
        StartWorker(1).Should().Be(1);

        cluster.Apply(Hints[hint]);

        CreateFirstShard().Should().BeGreaterThan(OldId);
    }

    [Theory]
    [MemberData(nameof(HintNames))]
    public void Hint_BeforeAndAfterARestore_LeavesNoTrace(string hint)
    {
        cluster.Apply(Hints[hint]);
        cluster.CreateCollection("early").IsAccepted.Should().BeFalse();

        cluster.Restore(Backup).IsAccepted.Should().BeTrue();
        cluster.Apply(Hints[hint]);

        Loss.Should().BeNull();
        cluster.Current.Freeze!.Reason.ToString().Should().StartWith("it was restored from a backup");
        cluster.Register(2).Id.Should().Be(2);
    }

    [Theory]
    [MemberData(nameof(HintNames))]
    public void Hint_BeforeAnImport_LeavesNoTrace(string hint)
    {
        cluster.Apply(Hints[hint]);

        cluster.Apply(ImportSamples.ValidImport).IsAccepted.Should().BeTrue();

        Loss.Should().BeNull();
    }

    [Theory]
    [MemberData(nameof(HintNames))]
    public void Hint_InAClusterWithShards_IsIgnored(string hint)
    {
        StartWorker(1);
        CreateFirstShard();

        cluster.Apply(Hints[hint]);

        Loss.Should().BeNull();
        StartWorker(2).Should().Be(2);
    }

    [Fact]
    public void StrangerWithoutShards_IsNoHint()
    {
        cluster.SendHeartbeat(99);

        StartWorker(1).Should().Be(1);
        CreateFirstShard().Should().Be(1);
        Loss.Should().BeNull();
    }

    [Fact]
    public void OldWorker_WhoseIdWasGivenToAnother_IsAHintAndKeepsItsShardsAtTheEarlierLevel()
    {
        cluster = RestoreSteps.CreateCluster(Level9.LostStates);
        StartWorker(1);
        StartWorker(2);
        cluster.Apply(OldHeartbeat with { WorkerId = 1 });

        CreateFirstShard().Should().BeGreaterThan(OldId);

        cluster.Apply(OldHeartbeat with { WorkerId = 1 });
        cluster.Worker(1).StrangeShardId.Should().Be(OldId);
    }

    [Fact]
    public void DeclaredFreeze_IsNotCalledARestore_AndItsEndSkipsTheOldIds()
    {
        cluster.Apply(OldHeartbeat);

        cluster.Apply(new DeclareRestore("drill"));
        cluster.Current.Freeze!.Reason.ToString().Should().Be("an operator declared the freeze: drill");

        cluster.Apply(new LeaveFreeze(Force: false));
        StartWorker(1).Should().BeGreaterThan(OldId);
    }

    [Fact]
    public void ImplausibleIds_DoNotUseUpTheIds()
    {
        cluster.Apply(new RecordOldBackup(1, "w1:9191", ulong.MaxValue, uint.MaxValue));

        StartWorker(1).Should().BeInRange(EpochBump.Increment, OldId);
        CreateFirstShard().Should().BeInRange(EpochBump.Increment, OldId);
    }

    [Fact]
    public void EarlierLevel_DecidesAsReleased()
    {
        var released = RestoreSteps.CreateCluster(Level9.LostStates - 1);

        released.Apply(OldHeartbeat);

        released.Register(1, "", WorkerCapability.HasData).Id.Should().Be(1);
        released.Current.LostStateSigns.Should().BeNull();
    }

    [Fact]
    public void UsedDisk_InAnEmptyCluster_IsRefusedUntilTheRestore()
    {
        var refusal = cluster.Register(2, "", WorkerCapability.HasData);

        refusal.Reason.Should().Be(RejectionReason.FailedPrecondition);
        refusal.Message.ToString().Should()
            .Match("*lost its state*old a backup*another cluster*raft address has changed*disk-lost*empty*destroys*");
        Loss!.Severity.Should().Be(Severity.Error);
        Wait(cluster.Current.Settings.UnhealthyAfterMs);
        Loss!.Advice.Should().NotContain("do nothing", "the worker has exited, and could never register");

        cluster.Restore(Backup).IsAccepted.Should().BeTrue();
        cluster.Register(2, "", WorkerCapability.HasData).Id.Should().Be(2);
    }

    [Fact]
    public void UsedDisk_ThatWasDeclaredLost_MustRegisterEmptyFirst()
    {
        StartWorker(1);
        CreateFirstShard();
        cluster.Apply(new DeclareDiskLost(1) { Force = true });

        cluster.Register(1, "", WorkerCapability.HasData).IsAccepted.Should().BeFalse();

        Loss.Should().BeNull();
        cluster.Register(1).Id.Should().Be(2);
        cluster.Register(1, "", WorkerCapability.HasData).Id.Should().Be(2);
    }

    [Fact]
    public void Finding_IsAnErrorWhileOldWorkersReport_AndThenAWarningForADay()
    {
        cluster.Apply(OldHeartbeat);
        StartWorker(1);
        Wait(cluster.Current.Settings.UnhealthyAfterMs);
        Loss!.Severity.Should().Be(Severity.Warning);

        cluster.Apply(OldHeartbeat);
        Loss!.Severity.Should().Be(Severity.Error);

        Wait(TimeSpan.MillisecondsPerDay - TimeSpan.MillisecondsPerMinute);
        Loss!.Severity.Should().Be(Severity.Warning);

        Wait(TimeSpan.MillisecondsPerMinute);
        Loss.Should().BeNull();

        cluster.Apply(OldHeartbeat);
        Loss.Should().BeNull("a later stranger is no reason to empty the nodes");
    }

    [Fact]
    public void Hint_OutlastsItsWarning()
    {
        cluster.Apply(OldHeartbeat);
        Wait(2 * TimeSpan.MillisecondsPerDay);

        StartWorker(1).Should().BeGreaterThan(OldId);
        Loss!.Severity.Should().Be(Severity.Warning);
    }

    [Fact]
    public void Advice_NamesTheOldDirectoriesBeforeARestore_AndStopsRegisteredWorkersFirst()
    {
        cluster.Apply(OldHeartbeat);
        Loss!.Advice.Should().Match("look for the nodes' old data directories*restore FILE*Keep running workers*");

        StartWorker(1);
        CreateFirstShard();
        Loss!.Advice.Should()
            .Match("if you need*stop the workers*old data directories*empty the nodes again*restore*lose the 1 coll*");
    }

    private ulong StartWorker(int number)
    {
        var id = cluster.Register(number).Id;
        cluster.SendHeartbeat(id).IsAccepted.Should().BeTrue();
        return id;
    }

    // The cluster counts from 1, as older ones do, so that only the signs keep its ids apart from the old ones.
    private ulong CreateFirstShard()
    {
        var firstId = cluster.Current.FeatureLevel >= Level12.DistinctShardIds ? 1UL : (ulong?)null;
        var creation = new CreateCollection("docs", 4, Distance.Cosine);
        cluster.Apply(creation with { FirstShardId = firstId }).IsAccepted.Should().BeTrue();
        return cluster.Current.Shards.Keys.Min();
    }

    private void Wait(long milliseconds)
    {
        cluster.UnixMs += milliseconds;
        cluster.Apply(LostState.PlanReview(cluster.Current, cluster.UnixMs)!);
        LostState.PlanReview(cluster.Current, cluster.UnixMs).Should().BeNull();
    }
}
