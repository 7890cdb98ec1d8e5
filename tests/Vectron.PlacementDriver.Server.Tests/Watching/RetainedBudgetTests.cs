using System.Reflection;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Server.Tests.Memory;
using Vectron.PlacementDriver.Server.Watching;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Idempotency;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.State;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Server.Tests.Watching;

/// <summary>Compares what the archive and the feed really keep alive with their counts and budgets.</summary>
public sealed class RetainedBudgetTests(ITestOutputHelper output)
{
    private const long BudgetBytes = 384 * 1024;
    private const int RoundCount = 30;

    // RecordSize counts each version of these records.
    private static readonly string[] CountedRecords = ["Workers", "Shards", "Collections", "Peers"];

    // These change only together with a counted record, whose size includes them.
    private static readonly string[] CountedIndexes =
    [
        "SearchOnlyWorkerIds", "MovingShards", "MisreplicatedShards", "NeverLedShards", "DamagedShards", "Reshapes",
        "OutvotedCopies",
        "Troubles",
        "ListSizes",
        "AssignmentBytes",
    ];

    // RetainedMemory.EstimateRest counts these.
    private static readonly string[] CountedRest =
    [
        "Identity", "Settings", "Pauses", "Freeze", "SkippedShardIds", "ReservedWorkerIds", "LostStateSigns",
        "FirstDay", "FirstShardId", "NewerBackupIds",
    ];

    private static readonly string[] LeftOut =
    [
        "History", "SettingsHistory", "Idempotency", "IncomingBackup", "AbsentWorkers", "WorkerIdsByRaftAddress",
        "Rerankers", "RerankerIdsByGrpcAddress", "Revocations", "LastingHistory", "OpenOutages", "PoolMembers",
    ];

    public static TheoryData<string> Rounds => [.. RepeatedCommands.ByName.Keys];

    [Fact]
    public void EveryPartOfTheState_IsCountedOrLeftOut()
    {
        var parts = typeof(PlacementSnapshot)
            .GetProperties(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .Where(property => property.CanWrite && !property.PropertyType.IsPrimitive);

        parts.Select(part => part.Name).Should().BeEquivalentTo(
            [.. CountedRecords, .. CountedIndexes, .. CountedRest, .. LeftOut],
            "RetainedMemory must count or trim a new part, and a round of RepeatedCommands must change it");
    }

    [Fact]
    public void EveryKindOfCommand_HasARound()
    {
        var kinds = typeof(Command).Assembly.GetTypes().Where(type => type.IsSubclassOf(typeof(Command)));

        kinds.Except(RepeatedCommands.ByName.Values.SelectMany(round => round.Commands)).Should().BeEmpty();
    }

    [Fact]
    public Task AWorkerThatRegistersInALoop_StaysWithinTheBudgets() =>
        ARepeatedCommand_StaysWithinTheBudgets("RegisterInALoop");

    [Theory]
    [MemberData(nameof(Rounds))]
    [Trait("Category", "Long")]
    public async Task ARepeatedCommand_StaysWithinTheBudgets(string name)
    {
        var round = RepeatedCommands.ByName[name];
        var cluster = new RepeatingCluster();
        if (!round.NeedsNewCluster)
        {
            cluster.Populate();
        }

        var feed = new WatchFeed(cluster.Host, BudgetBytes);
        var emptyFeedBytes = HeapWalker.Measure(feed, cluster.State);
        var archive = new StateArchive(cluster.Host, cluster.Time, BudgetBytes);
        cluster.Host.Observe((state, changes) => Watch(feed, changes?.FromRevision ?? state.Revision));
        for (cluster.Round = 1; cluster.Round <= RoundCount; cluster.Round++)
        {
            round.Play(cluster);

            // Any event makes the archive take the state, with whatever else has changed.
            var pause = new PauseScheduling(SchedulingKind.LeaderBalance, $"round {cluster.Round}");
            var key = new IdempotencyKey($"key-{cluster.Round}", new string('a', 64));
            await cluster.Host.ProposeAsync(pause, key, by: null, DateTime.MaxValue, CancellationToken.None);
            cluster.Time.Advance(TimeSpan.FromSeconds(1));
            archive.GetNextCommand();
        }

        var feedBytes = HeapWalker.Measure(feed, cluster.State) - emptyFeedBytes;
        var archiveBytes = HeapWalker.Measure(archive, cluster.State, cluster.Host, cluster.Time);
        output.WriteLine($"feed {feedBytes} of {feed.CountedBytes}, archive {archiveBytes} of {archive.CountedBytes}");
        feedBytes.Should().BeLessThanOrEqualTo(Math.Min(feed.CountedBytes, BudgetBytes));
        archiveBytes.Should().BeLessThanOrEqualTo(Math.Min(archive.CountedBytes, BudgetBytes));
        var trimmed = RetainedMemory.Trim(cluster.State);
        foreach (var part in LeftOut.Select(part => typeof(PlacementSnapshot).GetProperty(part)!))
        {
            part.GetValue(trimmed).Should().BeSameAs(part.GetValue(PlacementSnapshot.Empty), part.Name);
        }

        foreach (var command in round.Commands.Except(RepeatedCommands.WithoutEffect))
        {
            cluster.CountEffective(command).Should().BeGreaterThanOrEqualTo(
                RoundCount - 1, "{0} must take effect (last rejection: {1})", command.Name, cluster.LastRejection);
        }
    }

    // A step also keeps the messages that it has made for watchers. Every third step stays unread, so that deferred
    // steps keep their states.
    private static void Watch(WatchFeed feed, long revision)
    {
        foreach (var step in feed.FindStepsAfter(revision).Steps.Where(step => step.Changes.Revision % 3 != 0))
        {
            step.GetChangesFor(new WatchView(WatchKind.Everything));
            step.GetChangesFor(new WatchView(WatchKind.Routes));
        }
    }
}
