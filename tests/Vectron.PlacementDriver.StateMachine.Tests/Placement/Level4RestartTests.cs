using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Tests.Placement;

/// <summary>How feature level 4 judges a replica that restarts or hangs. The cluster is that of <see cref="CopyRuleTests"/>.</summary>
public sealed class Level4RestartTests
{
    private readonly TestCluster cluster = CopyRuleTests.CreateCluster(Level4.ProvenRemovals);

    private Shard Shard => cluster.Shard(1);

    [Fact]
    public void Member_ThatMissedMoreEntriesThanTheLogRetains_CountsAsIncomplete()
    {
        cluster.Register(3);
        ReportAppliedIndex(index: 300, 1, 2);
        cluster.UnixMs += 10_000;
        ReportAppliedIndex(index: 300, 1, 2, 3);

        cluster.Current.IsCredible(Shard, 3).Should().BeFalse();
        cluster.Current.IsCredible(Shard, 1).Should().BeTrue();
    }

    [Fact]
    public void Member_ThatRestartsTwiceAndMissesManyWritesTheSecondTime_CountsAsIncomplete()
    {
        cluster.Register(3);
        cluster.UnixMs += 10_000;
        ReportAppliedIndex(index: 0, 3);
        cluster.Current.IsCredible(Shard, 3).Should().BeTrue("the member missed no writes");

        cluster.Register(3);
        ReportAppliedIndex(index: 300, 1, 2);
        cluster.UnixMs += 10_000;
        ReportAppliedIndex(index: 300, 3);

        cluster.Current.IsCredible(Shard, 3).Should().BeFalse();
    }

    [Fact]
    public void Member_ThatMissesManyWritesDuringASlowStart_CountsAsIncomplete()
    {
        cluster.Register(3);
        cluster.UnixMs += 10_000;
        cluster.SendHeartbeat(3);
        cluster.Current.IsCredible(Shard, 3).Should().BeTrue("nothing was written yet");

        ReportAppliedIndex(index: 300, 1, 2);
        ReportAppliedIndex(index: 300, 3);

        cluster.Current.IsCredible(Shard, 3).Should().BeFalse();
    }

    [Fact]
    public void Member_ThatHangsDuringManyWrites_CountsAsIncompleteWhenItResumes()
    {
        ReportAppliedIndex(index: 300, 1, 2);
        cluster.Apply(new MarkHungReplicas([new HungReplicas(3, [1])]));
        ReportAppliedIndex(index: 300, 3);
        cluster.Apply(new MarkHungReplicas([new HungReplicas(3, [])]));

        cluster.Current.IsCredible(Shard, 3).Should().BeFalse();
    }

    [Fact]
    public void Member_ThatHangsButHasTheOnlyCompleteCopy_StaysComplete()
    {
        cluster.SetShard(Shard with { CompleteCopies = [3] });
        ReportAppliedIndex(index: 300, 1, 2);
        cluster.Apply(new MarkHungReplicas([new HungReplicas(3, [1])]));

        cluster.Current.IsCredible(Shard, 3).Should().BeTrue("an error is better than a response from an empty replica");
    }

    [Fact]
    public void Member_ThatGotItsSnapshotFromAnEmptyLeader_CountsAsIncompleteDespiteFullSnapshots()
    {
        RegisterWorkersWithFullSnapshotSupport();
        cluster.UnixMs += 10_000;
        ReportAppliedIndex(index: 150);
        cluster.SetShard(Shard with { CompleteCopies = [1, 3] });
        Shard.LeaderId.Should().Be(2);

        cluster.Register(3, "", WorkerCapability.FullSnapshots);
        ReportAppliedIndex(index: 300, 1, 2);
        cluster.UnixMs += 10_000;
        ReportAppliedIndex(index: 300, 1, 2, 3);

        cluster.Current.IsCredible(Shard, 3).Should().BeFalse();
    }

    [Fact]
    public void Member_ThatMissedFewWrites_CountsAsCompleteAgain()
    {
        cluster.Register(3);
        ReportAppliedIndex(index: 200, 1, 2);
        cluster.Current.IsCredible(Shard, 3).Should().BeFalse("the driver does not know yet how many writes the member missed");
        cluster.UnixMs += 10_000;
        ReportAppliedIndex(index: 200, 1, 2, 3);

        cluster.Current.IsCredible(Shard, 3).Should().BeTrue();
    }

    [Fact]
    public void Member_ThatHoldsAsManyVectorsAsTheOthers_CountsAsComplete()
    {
        cluster.Register(3);
        ReportAppliedIndex(index: 300, 1, 2);
        cluster.UnixMs += 10_000;
        ReportVectorCount(1, 290);
        ReportVectorCount(3, 150);
        cluster.Current.IsCredible(Shard, 3).Should().BeFalse();

        ReportVectorCount(3, 290);

        cluster.Current.IsCredible(Shard, 3).Should().BeTrue();
    }

    private void ReportVectorCount(ulong worker, long vectorCount) => cluster.Apply(MoveScenario.CreateHeartbeat(worker, epoch: 1, index: 300, leader: 2) with
    {
        ShardLoads = [new ShardLoad(1, vectorCount, 0)],
    });

    private void ReportAppliedIndex(ulong index, params ulong[] workers)
    {
        foreach (var id in workers.Length == 0 ? MoveScenario.InitialMembers : workers)
        {
            MoveScenario.SendHeartbeat(cluster, id, epoch: 1, index);
        }
    }

    private void RegisterWorkersWithFullSnapshotSupport()
    {
        for (var number = 1; number <= 5; number++)
        {
            cluster.Register(number, "", WorkerCapability.FullSnapshots);
            cluster.SendHeartbeat((ulong)number);
        }

        ReportAppliedIndex(index: 150);
    }
}
