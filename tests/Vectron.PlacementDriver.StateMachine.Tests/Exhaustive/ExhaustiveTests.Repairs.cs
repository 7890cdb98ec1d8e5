using System.Globalization;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Tests.Exhaustive;

// Three copies, of which some have lost writes. Worker 1 leads. "insert 2, update 1 3" means that worker 2 has lost an
// insert, and the other two an update. A scrub has read only the first of these writes.
public sealed partial class ExhaustiveTests
{
    private static readonly string[] SecondFailures = ["stops", "starts", "restarts", "loses its disk"];

    [Theory]
    [Trait("Category", "Long")]
    [InlineData("insert 2, insert 1 3", 4, false)]
    [InlineData("insert 2, update 1 3", 4, false)]
    [InlineData("update 1 3, insert 2", 4, false)]
    [InlineData("insert 2, insert 3", 4, false)]
    [InlineData("insert 1, update 2 3", 4, true)]
    [InlineData("insert 1, update 2 3", 4, false)]
    [InlineData("insert 2, update 1 3", 3, false)]
    [InlineData("insert 2, insert 3", 3, false)]
    [InlineData("insert 1, insert 2 3", 3, true)]
    public void Explore_WrongMarksAndOperators_FindsNothing(string losses, int workerCount, bool transfersLead)
    {
        var start = StartDamaged(losses, workerCount, transfersLead);
        var explorer = new Explorer(3 + ExtraDepth, interruptions: 2) { Filter = ConcernsMarks };

        AssertSafeWithRepairs(explorer, start);
    }

    [Theory]
    [Trait("Category", "Long")]
    [InlineData("insert 2, update 1 3", 4)]
    [InlineData("insert 2, insert 3", 4)]
    [InlineData("insert 2, update 1 3", 3)]
    [InlineData("insert 1, insert 3", 3)]
    public void Explore_ASecondFailureDuringARepair_FindsNothing(string losses, int workerCount)
    {
        var start = StartRepair(losses, workerCount);
        var explorer = new Explorer(2 + ExtraDepth, interruptions: 2) { Filter = IsScrubOrFailure };

        AssertSafeWithRepairs(explorer, start);
    }

    [Theory]
    [Trait("Category", "Long")]
    [InlineData("insert 2, update 1 3", 4)]
    [InlineData("insert 2, insert 1 3", 4)]
    [InlineData("insert 2, update 1 3", 3)]
    public void Explore_ARestoreDuringARepair_FindsNothing(string losses, int workerCount)
    {
        var start = StartRepair(losses, workerCount);
        WorldEvent.TakeBackup.Apply(start);
        var explorer = new Explorer(3 + ExtraDepth, interruptions: 2) { Filter = IsScrubOrRestore };

        AssertSafeWithRepairs(explorer, start);
    }

    [Theory]
    [InlineData("insert 2", 4, false, new ulong[] { 1, 3, 4 })]
    [InlineData("insert 1", 4, true, new ulong[] { 2, 3, 4 })]
    [InlineData("insert 2", 3, false, new ulong[] { 1, 2, 3 })]
    [InlineData("insert 1", 3, false, new ulong[] { 1, 2, 3 })]
    public void Repair_OfACopyThatOnlyLacks_LeavesThreeCompleteCopies(
        string losses, int workerCount, bool transfersLead, ulong[] memberIds)
    {
        var world = StartRepair(losses, workerCount, transfersLead);

        Explorer.RunUntilRest(world);

        world.Rules.Violation.Should().BeNull();
        world.Group.Members.Where(id => world.Group.Find(id)!.LostWrites == 0).Should().Equal(memberIds);
        world.State.DamagedShards.Should().BeEmpty();
    }

    [Theory]
    [InlineData("insert 2, insert 1 3")]
    [InlineData("insert 2, update 1 3")]
    [InlineData("update 1 3, insert 2")]
    public void Explore_AScrubThatContradictsAMark_FindsNothing(string losses)
    {
        var start = StartDamaged(losses, workerCount: 4);
        var explorer = new Explorer(depth: 1, interruptions: 1) { Filter = IsScrub, PlaysStart = true };

        explorer.FindCounterexamples(start).Should().BeEmpty();
    }

    private static bool IsScrub(WorldEvent next) =>
        next.IsAboutRepairs && next.Name.Contains("scrub", StringComparison.Ordinal);

    private static bool ConcernsMarks(WorldEvent next) =>
        (next.IsAboutRepairs && !IsMaintenance(next))
        || next == WorldEvent.Cancel
        || next.Name is "worker 1 is confirmed" or "worker 2 is confirmed";

    private static bool IsScrubOrFailure(WorldEvent next) =>
        next == RepairEvents.ScrubAll
        || next == WorldEvent.HoldElection
        || IsMaintenance(next)
        || (next.Name.StartsWith("worker", StringComparison.Ordinal)
            && SecondFailures.Any(ending => next.Name.EndsWith(ending, StringComparison.Ordinal)));

    private static bool IsScrubOrRestore(WorldEvent next) =>
        next == RepairEvents.ScrubAll
        || next == RepairEvents.ScrubFirst
        || next == WorldEvent.TakeBackup
        || next == WorldEvent.RestoreBackup
        || next.Name.EndsWith("is requested", StringComparison.Ordinal);

    private static bool IsMaintenance(WorldEvent next) => next.Name.EndsWith("maintenance", StringComparison.Ordinal);

    // A slow scrub has read only the last write, before any copy was marked. So its verdict can replace the first.
    private static World StartDamaged(string losses, int workerCount, bool transfersLead = false)
    {
        var world = World.Create(
            FeatureLevels.Newest, hasFullSnapshots: true, workerCount, replicationFactor: 3,
            returningCount: workerCount, transfersLead: transfersLead);
        Explorer.RunUntilRest(world);
        world.Group.Write(120);
        foreach (var words in losses.Split(", ").Select(loss => loss.Split(' ')))
        {
            var workerIds = words[1..].Select(id => ulong.Parse(id, CultureInfo.InvariantCulture));
            world.Group.LoseWrite(isUpdate: words[0] == "update", workerIds);
        }

        Explorer.RunUntilRest(world);
        world.Group.LeaderId.Should().Be(1);
        world.Rules.ChecksRepairs = true;
        world.SlowScrub = SampledScrub.Read(world, sample: world.Group.ListLostWrites().Last());
        RepairEvents.ScrubFirst.Apply(world);
        return world;
    }

    // Without a spare worker, a repair needs a request.
    private static World StartRepair(string losses, int workerCount, bool transfersLead = false)
    {
        var world = StartDamaged(losses, workerCount, transfersLead);
        if (workerCount == 3)
        {
            RepairEvents.Request(world.Shard.FindMarkedReplica(), acceptsLoss: false).Apply(world);
        }

        return world;
    }

    private void AssertSafeWithRepairs(Explorer explorer, World start)
    {
        explorer.PlaysStart = true;
        AssertSafe(explorer, start);
        output.WriteLine($"{explorer.ReplacedCount} copies replaced, {explorer.RefilledCount} removed first");
        var mustRemoveFirst = start.Group.Workers.Length == 3
            || (start.Shard.FindMarkedReplica() == start.Group.LeaderId && !start.Group.TransfersLead);
        (mustRemoveFirst ? explorer.RefilledCount : explorer.ReplacedCount)
            .Should().BePositive("a driver that completes no repair would pass too");
    }
}
