using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Scheduling;

public sealed class UrgentChangesTests
{
    private readonly FakeTimeProvider time = new(DateTimeOffset.FromUnixTimeMilliseconds(1_000_000));
    private readonly InMemoryReplicationHost replication;

    public UrgentChangesTests()
    {
        replication = new InMemoryReplicationHost(time);
        replication.Restore(BusyFleet.Create(workerCount: 4, shardCount: 20));
    }

    private PlacementSnapshot State => replication.Current;

    [Fact]
    public void HeartbeatsRestartsAndCreations_AreNotUrgent()
    {
        time.Advance(TimeSpan.FromSeconds(5));

        IsUrgent(BusyFleet.CreateHeartbeat(State, 1, appliedIndex: 20)).Should().BeFalse();
        IsUrgent(BusyFleet.CreateRegistration(2)).Should().BeFalse();
        IsUrgent(BusyFleet.CreateHeartbeat(State, 2, appliedIndex: 20)).Should().BeFalse();
        IsUrgent(new CreateCollection("more", 4, Distance.Cosine)).Should().BeFalse();
    }

    [Fact]
    public void ANewWorkerAndARebalance_AreUrgent()
    {
        IsUrgent(BusyFleet.CreateRegistration(5)).Should().BeFalse("it can take nothing before its first heartbeat");
        IsUrgent(BusyFleet.CreateHeartbeat(State, 5)).Should().BeTrue();
        IsUrgent(MovePlanner.CreateRebalanceCommand(State)!).Should().BeTrue();
    }

    [Fact]
    public void AskingForSplits_IsUrgent()
    {
        IsUrgent(new UpdateSettings([new SettingValue("split_vectors", 1_000_000)])).Should().BeTrue();
        IsUrgent(new PauseScheduling(SchedulingKind.Split, "")).Should().BeFalse();
        IsUrgent(new ResumeScheduling(SchedulingKind.Split)).Should().BeTrue();
    }

    [Fact]
    public void DoubtAboutACopy_IsUrgentOnlyForALeaderThatCanHandOver()
    {
        var shard = State.Shards.Values.First();
        replication.Apply(BusyFleet.CreateRegistration(shard.LeaderId) with
        {
            Capabilities = [WorkerCapability.FullSnapshots, WorkerCapability.LeaderTransfer],
        });
        replication.Apply(BusyFleet.CreateHeartbeat(State, shard.LeaderId));
        var otherShard = State.Shards.Values.First(other => other.LeaderId != shard.LeaderId);

        IsUrgent(new MarkCopies(otherShard.LeaderId, [otherShard.Id])).Should().BeFalse();
        IsUrgent(new MarkCopies(shard.Replicas[1], [shard.Id])).Should().BeFalse();
        IsUrgent(new MarkCopies(shard.LeaderId, [shard.Id])).Should().BeTrue();
    }

    private bool IsUrgent(Command command)
    {
        var before = State;
        replication.Apply(command).IsAccepted.Should().BeTrue();
        return UrgentChanges.ExistBetween(before, State);
    }
}
