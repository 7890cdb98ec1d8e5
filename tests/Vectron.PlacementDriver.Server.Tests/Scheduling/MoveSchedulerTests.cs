using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Server.Defences.Memory;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Scheduling;

/// <summary>Tests which moves wait while balancing rests. With 2,000 shards, it rests for two seconds.</summary>
[Trait("Category", "Long")]
public sealed class MoveSchedulerTests : IDisposable
{
    private const int WorkerCount = 12;

    private static readonly PlacementSnapshot Balanced = BusyFleet.Create(WorkerCount, shardCount: 2_000);

    private readonly FakeTimeProvider time = new(DateTimeOffset.FromUnixTimeMilliseconds(Balanced.ClockUnixMs));
    private readonly InMemoryReplicationHost replication;
    private readonly MemberMonitor members;
    private readonly GrowthGuard growth;
    private readonly MoveScheduler scheduler;

    public MoveSchedulerTests()
    {
        replication = new InMemoryReplicationHost(time);
        replication.Restore(Balanced);
        members = new MemberMonitor(replication, new ClientCertificateTracker(time), time);
        growth = new GrowthGuard(replication, members);
        scheduler = new MoveScheduler(replication, growth, time);
        _ = scheduler.GetNextCommand();
        time.Advance(TimeSpan.FromHours(1));
        scheduler.GetNextCommand().Should().BeNull();
    }

    public void Dispose()
    {
        growth.Dispose();
        members.Dispose();
    }

    [Fact]
    public void Repair_StartsAtTheNextCheck()
    {
        replication.Apply(new MarkWorkersDown([new SilentWorker(1, Balanced.ClockUnixMs)]));
        replication.Apply(new DeclareDiskLost(1));

        PlanAfterOneSecond().Should().NotBeEmpty().And.OnlyContain(move => move.SourceId == 1);
    }

    [Fact]
    public void Drain_StartsAtTheNextCheck()
    {
        replication.Apply(new DrainWorker(1));

        PlanAfterOneSecond().Should().NotBeEmpty().And.OnlyContain(move => move.Kind == MoveKind.Drain);
    }

    [Fact]
    public void Balancing_ToANewWorker_StartsAtTheNextCheck()
    {
        const ulong NewWorkerId = WorkerCount + 1;
        replication.Apply(BusyFleet.CreateRegistration(NewWorkerId));
        replication.Apply(BusyFleet.CreateHeartbeat(replication.Current, NewWorkerId));

        PlanAfterOneSecond().Should().NotBeEmpty().And.OnlyContain(move => move.TargetId == NewWorkerId);
    }

    [Fact]
    public void Balancing_AfterAnOrdinaryChange_StartsAfterTheRest_EvenWithoutAnotherChange()
    {
        const ulong NewWorkerId = WorkerCount + 1;
        replication.Apply(BusyFleet.CreateRegistration(NewWorkerId));
        replication.Apply(new SetWorkerMaintenance(NewWorkerId, replication.NowUnixMs + 500));
        replication.Apply(BusyFleet.CreateHeartbeat(replication.Current, NewWorkerId));
        PlanAfterOneSecond().Should().BeEmpty("a worker in maintenance gets no replicas");

        // This heartbeat ends the maintenance.
        replication.Apply(BusyFleet.CreateHeartbeat(replication.Current, NewWorkerId));

        PlanAfterOneSecond().Should().BeEmpty();
        PlanAfterOneSecond().Should().NotBeEmpty();
    }

    private MoveStart[] PlanAfterOneSecond()
    {
        time.Advance(TimeSpan.FromSeconds(1));
        return scheduler.GetNextCommand() is StartMoves start ? [.. start.Moves] : [];
    }
}
