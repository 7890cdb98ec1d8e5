using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Tests.Placement;

/// <summary>
/// Tests when a replica counts as complete at feature level 4. If a replica has missed entries that are
/// no longer in the log, it receives a snapshot instead. That snapshot may lack the vectors. The cluster has one shard
/// on workers 1, 2 and 3, and worker 2 leads it.
/// </summary>
public sealed class MissedEntriesTests
{
    private TestCluster cluster = TestCluster.WithWorkers(3, new() { ShardsPerCollection = 1 }, Level4.ProvenRemovals);

    public MissedEntriesTests() => CreateShard(index: 150);

    [Fact]
    public void Leader_ThatHangsWhileTheOthersAdvance_CountsAsIncompleteWhenItResumes()
    {
        cluster.Apply(new MarkHungReplicas([new HungReplicas(2, [1])]));
        ReportAppliedIndex(index: 300, 1, 3);
        ReportAppliedIndex(index: 150, 2);
        ReportAppliedIndex(index: 300, 2);
        cluster.Apply(new MarkHungReplicas([new HungReplicas(2, [])]));

        IsCredible(2).Should().BeFalse();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Member_ThatMissesAllWrites_CountsAsIncomplete(bool isSilent)
    {
        cluster = TestCluster.WithWorkers(3, new() { ShardsPerCollection = 1 }, Level4.ProvenRemovals);
        cluster.UnixMs += 1_000;
        CreateShard(index: 0);
        if (isSilent)
        {
            cluster.MarkUnhealthy(3);
        }
        else
        {
            ReportNoLeader(3, index: 0);
        }

        ReportAppliedIndex(index: 300, 1, 2);
        IsCredible(3).Should().BeTrue();

        ReportNoLeader(3, index: 0);
        ReportAppliedIndex(index: 300, 3);

        IsCredible(3).Should().BeFalse();
    }

    [Theory]
    [InlineData(150)]
    [InlineData(160)]
    public void Member_ThatReturnsFarBehindWithoutARestart_CountsAsIncomplete(ulong index)
    {
        cluster.MarkUnhealthy(3);
        ReportAppliedIndex(index: 300, 1, 2);

        ReportAppliedIndex(index, 3);
        ReportAppliedIndex(index: 300, 3);

        IsCredible(3).Should().BeFalse();
    }

    [Fact]
    public void Member_ThatWasOnlyCutOffFromTheDriver_StaysComplete()
    {
        cluster.MarkUnhealthy(3);
        ReportAppliedIndex(index: 300, 1, 2);

        ReportAppliedIndex(index: 300, 3);

        IsCredible(3).Should().BeTrue();
    }

    [Theory]
    [InlineData(200, true)]
    [InlineData(201, false)]
    public void Member_ThatIsCutOffOnlyFromItsGroup_StaysCompleteWhileTheLogHasTheMissedEntries(ulong othersIndex, bool isComplete)
    {
        ReportNoLeader(3);
        ReportAppliedIndex(othersIndex, 1, 2);
        ReportNoLeader(3);

        ReportAppliedIndex(othersIndex, 3);

        IsCredible(3).Should().Be(isComplete);
    }

    [Fact]
    public void Member_ThatReportedNoLeaderDuringAnElection_StaysComplete()
    {
        ReportNoLeader(3);

        ReportAppliedIndex(index: 300, 1, 2, 3);

        IsCredible(3).Should().BeTrue();
    }

    [Fact]
    public void Member_WithAStaleHeartbeatAfterManyWrites_StaysComplete()
    {
        ReportAppliedIndex(index: 300, 1, 2);

        ReportAppliedIndex(index: 150, 3);

        IsCredible(3).Should().BeTrue();
    }

    [Fact]
    public void Heartbeat_WhileAnotherMemberReportsNoLeader_IsWrittenToTheLog()
    {
        var heartbeat = MoveScenario.CreateHeartbeat(1, epoch: 1, index: 300, leader: 2);
        SteadyHeartbeat.Evaluate(cluster.Current, heartbeat, bufferedWorker: null, cluster.UnixMs).Should().NotBeNull();

        ReportNoLeader(3);

        SteadyHeartbeat.Evaluate(cluster.Current, heartbeat, bufferedWorker: null, cluster.UnixMs).Should().BeNull("the driver needs worker 1's index to determine how many entries worker 3 missed");
    }

    [Fact]
    public void Member_ThatRestartsShortlyBeforeItsLeaderIsUpgraded_CountsAsIncomplete()
    {
        RestartWithFullSnapshots(1);
        cluster.UnixMs += 10_000;
        ReportAppliedIndex(index: 150, 1);
        RestartWithFullSnapshots(3);
        ReportAppliedIndex(index: 300, 1, 2);
        cluster.UnixMs += 5_000;
        RestartWithFullSnapshots(2);
        cluster.UnixMs += 5_000;
        ReportAppliedIndex(index: 300, 1, 2, 3);

        IsCredible(3).Should().BeFalse("before its upgrade, worker 2 may have sent a snapshot without vectors");
        cluster.UnixMs += 5_000;
        ReportAppliedIndex(index: 300, 2);
        IsCredible(2).Should().BeTrue("worker 2 missed no entries");
    }

    [Fact]
    public void Member_ThatMatchesTheStaleVectorCountOfASilentMember_IsNotComplete()
    {
        cluster.SetShard(cluster.Shard(1) with { CompleteCopies = [3] });
        ReportVectorCount(3, 290);
        cluster.MarkUnhealthy(3);

        ReportVectorCount(1, 300);

        IsCredible(1).Should().BeFalse("worker 3 may have received more vectors since its last report");
    }

    private void CreateShard(ulong index)
    {
        cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        cluster.CreateCollection("docs");
        ReportAppliedIndex(index, 1, 2, 3);
    }

    private bool IsCredible(ulong worker) => cluster.Current.IsCredible(cluster.Shard(1), worker);

    private void RestartWithFullSnapshots(int worker) => cluster.Register(worker, "", WorkerCapability.FullSnapshots);

    private void ReportAppliedIndex(ulong index, params ulong[] workers)
    {
        foreach (var id in workers)
        {
            MoveScenario.SendHeartbeat(cluster, id, epoch: 1, index);
        }
    }

    private void ReportNoLeader(ulong worker, ulong index = 150) => cluster.Apply(MoveScenario.CreateHeartbeat(worker, epoch: 1, index, leader: 0));

    private void ReportVectorCount(ulong worker, long vectorCount) =>
        cluster.Apply(MoveScenario.CreateHeartbeat(worker, epoch: 1, index: 300, leader: 2) with { ShardLoads = [new ShardLoad(1, vectorCount, 0)] });
}
