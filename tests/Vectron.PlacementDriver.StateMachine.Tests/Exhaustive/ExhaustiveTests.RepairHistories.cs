using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.StateMachine.Copies;

namespace Vectron.PlacementDriver.StateMachine.Tests.Exhaustive;

// Single histories of repairs. Most of them are too long for an exploration.
public sealed partial class ExhaustiveTests
{
    [Fact]
    public void Restore_AfterTheRepairHasEnded_ForgetsTheRemovedCopy()
    {
        var world = StartWithJoinedTarget();

        Play(world, WorldEvent.TakeBackup, WorldEvent.RestoreBackup);

        world.Shard.Replicas.Should().Equal(1, 3, 4);
        world.State.DamagedShards.Should().BeEmpty();
    }

    [Fact]
    public void Restore_FromBeforeTheRepair_KeepsTheCopyUntilAnOperatorAsks()
    {
        var world = StartDamaged("insert 2, update 1 3", workerCount: 4);
        WorldEvent.TakeBackup.Apply(world);
        TickUntilTargetHasJoined(world);

        Play(world, WorldEvent.RestoreBackup, RepairEvents.ScrubAll);

        world.Shard.Replicas.Should().Equal(1, 2, 3, 4);
        GetRepairState(world).Should().Be(RepairState.NeedsOperator);
        Play(world, RepairEvents.Request(2, acceptsLoss: true), RepairEvents.ScrubAll);
        world.Shard.Replicas.Should().Equal(1, 3, 4);
    }

    [Fact]
    public void Confirm_OfADisputedCopyDuringItsRepair_KeepsItUntilAnOperatorAsks()
    {
        var world = StartWithJoinedTarget();
        Play(world, RepairEvents.ScrubAll);

        // A client writes the lacking vector again, and the next sample misses the update.
        world.Group.Find(2)!.LostWrites = 0;
        RepairEvents.ScrubFirst.Apply(world);
        world.Apply(new ConfirmCopies(2, world.State.Revision, [new CheckedShard(world.Shard.Id, world.Shard.Epoch)]))
            .Should().OnlyContain(outcome => outcome.IsAccepted);
        Explorer.RunUntilRest(world);

        world.Shard.Replicas.Should().Contain(2);
        GetRepairState(world).Should().Be(RepairState.NeedsOperator);
        Play(world, RepairEvents.Request(2, acceptsLoss: true));
        world.Shard.Replicas.Should().Equal(1, 3, 4);
    }

    [Fact]
    public void Outage_AfterWhichADisputedCopyIsStillDown_KeepsIt()
    {
        var world = StartWithJoinedTarget();
        Play(world, RepairEvents.ScrubAll);
        world.Group.Workers.ToList().ForEach(worker => worker.Stop());
        world.Group.Replicate();
        Explorer.RunUntilRest(world);

        world.Group.Workers.Where(worker => worker.Id != 2).ToList().ForEach(world.Start);
        for (var tick = 0; tick < 3; tick++)
        {
            world.Tick();
        }

        world.State.Workers[2].IsDown.Should().BeTrue();
        Explorer.RunUntilRest(world);
        world.Shard.Replicas.Should().Contain(2);
    }

    [Fact]
    public void Repair_WhoseCopyDiesWithoutASpareWorker_DoesNotRemoveIt()
    {
        var world = StartRepair("insert 2", workerCount: 3);

        world.Group.Find(2)!.Stop();
        Explorer.RunUntilRest(world);

        world.State.Workers[2].IsDown.Should().BeTrue();
        world.Shard.Replicas.Should().Equal(1, 2, 3);
    }

    [Fact]
    public void Repair_WithTrustedReplicas_KeepsItsNewCopyUntilAScrubProvesIt()
    {
        var world = StartDamaged("insert 2", workerCount: 4);

        Play(world, RepairEvents.Trust);

        world.Shard.Replicas.Should().Equal(1, 2, 3, 4);
        GetRepairState(world).Should().Be(RepairState.AwaitsScrub);
        Play(world, RepairEvents.ScrubAll);
        world.Shard.Replicas.Should().Equal(1, 3, 4);
    }

    private static RepairState GetRepairState(World world) =>
        new RepairOutlook(world.State).Describe(world.Shard).State;

    // Worker 2 is marked, but has the only copy of an update.
    private static World StartWithJoinedTarget()
    {
        var world = StartDamaged("insert 2, update 1 3", workerCount: 4);
        TickUntilTargetHasJoined(world);
        return world;
    }

    private static void TickUntilTargetHasJoined(World world)
    {
        for (var tick = 0; tick < 10 && !world.Group.Members.Contains(4); tick++)
        {
            world.Tick();
        }

        world.Group.Members.Should().Equal(1, 2, 3, 4);
    }
}
