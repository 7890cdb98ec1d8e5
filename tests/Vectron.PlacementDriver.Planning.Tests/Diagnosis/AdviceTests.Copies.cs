using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <content>The advice about copies. A scrub stands for the repair that makes it clean, too.</content>
public sealed partial class AdviceTests
{
    private const long DayMs = 86_400_000;

    private static readonly FleetKind[] WithoutFullSnapshots = [FleetKind.Trusted, FleetKind.Today, FleetKind.Basic];

    private Advice[] CopyAdvice =>
    [
        new("copies-marked", "into a new collection", () => Apply(Written(), new MarkCopies(3, [1])),
            DeleteDocs, WithoutFullSnapshots),
        new("copies-marked", "vectron-pd repair docs", WithMarkedFollower, Repair, [FleetKind.FullSnapshots]),
        new("copies-repairing", "vectron-pd moves", () => Request(WithMarkedFollower()),
            ScrubAndRun, [FleetKind.FullSnapshots]),
        new("index-poor", "restart them in turn", () => Scrub(Written(), poorIndexIds: [2]), fleet => Scrub(fleet)),
        new("shards-empty", "worker confirm 1 --allow-empty", () => FindNothing(Written()), ConfirmAsEmpty),
        new("shards-empty", "vectron-pd scrub --all", () => FindNothing(Written()), fleet => Scrub(fleet)),
        new("counts-differ", "--worker ID", WithUnequalCounts, RepairSmallerCopy, [FleetKind.FullSnapshots]),
        new("copies-differ", "into a new collection", () => Scrub(Written(), differences: [new(1, 2, "a")]),
            DeleteDocs),
        new("copies", "workers that announce full_snapshots", Written,
            fleet => Scrub(AnnounceFullSnapshots(fleet)), [FleetKind.Today, FleetKind.Basic]),
        new("copies", "worker confirm 3", () => WithReason(CopyReason.Gap), fleet => Confirm(fleet, 3), Extended),
        new("copies-unproven", "a clean scrub shows that", () => WithReason(CopyReason.Doubt),
            fleet => Scrub(fleet), Extended),
        new("shards-over-replicated", "scrub --all --follow", () => Run(Place(Written(), 1), 2),
            KeepScrubbing, [FleetKind.Today]),
        new("shards-over-replicated", "--accept-loss", WithRemovalThatMightLoseVectors, fleet => Apply(
            fleet,
            new SetCollectionPlacement("docs", 1, CollectionPlacement.Default, Forced: false) { AcceptsLoss = true }),
            [FleetKind.Today]),
        new("scrub-overdue", "follow its advice",
            () => Scrub(After(Written(), 2 * DayMs), differences: [new(1, 2, "a")]),
            fleet => Scrub(fleet), [FleetKind.Today, FleetKind.Basic]),
        new("scrub-due", "scrub --all", () => Apply(Run(Apply(Written(), new DeclareRestore("")), 1), new LeaveFreeze(Force: true)), fleet => Scrub(Run(fleet, 1))),
        new("scrub-overdue", "scrub --all --follow", () => After(Written(), 2 * DayMs),
            fleet => Scrub(fleet), [FleetKind.Today, FleetKind.Basic]),
        new("search-only", "run 'vectron-pd scrub'", WithUncheckedSearchOnlyWorker, fleet => Scrub(fleet)),
        new("replicas-removed", "freeze declare", WithReplicaThatItsGroupRemoved,
            fleet => Apply(Run(Apply(fleet, new DeclareRestore("")), 1), new LeaveFreeze(Force: false)), Extended),
        new("shards-need-write", "write once", WithIdleShardsToDrain,
            fleet => fleet.Workers.HasWriteTraffic = true, [FleetKind.FullSnapshots]),
        new("moves-need-scrub", "vectron-pd scrub docs", WithLeadersRestartedDuringMoves,
            fleet => Scrub(fleet), [FleetKind.FullSnapshots]),
        new("trust-replicas", "trust_replicas=0", () => Set(Running(), "trust_replicas", 1), fleet => Distrust(fleet)),
        new("shards-over-replicated", "vectron-pd moves", () => LowerWithoutAScrub(Running(), 1), _ => { }, Moving),
    ];

    private static Fleet LowerWithoutAScrub(Fleet fleet, int factor) => Apply(
        fleet,
        new SetCollectionPlacement("docs", factor, CollectionPlacement.Default, Forced: true) { AcceptsLoss = true });

    private Fleet Written() => Run(Distrust(Start("a a a")).CreateCollection(), 1);

    private Fleet WithMarkedFollower()
    {
        var fleet = Run(Distrust(Start("a a a a")).CreateCollection(), 1);
        var shard = fleet.Shards.First();
        return Apply(fleet, new MarkCopies(shard.Replicas.First(id => id != shard.LeaderId), [shard.Id]));
    }

    private static Fleet Request(Fleet fleet)
    {
        var shard = fleet.Shards.First();
        var copy = new CopyToRepair(shard.Id, shard.FindMarkedReplica(), shard.Epoch, AcceptsLoss: false);
        return Apply(fleet, new RequestRepairs([copy]));
    }

    private static void Repair(Fleet fleet) => ScrubAndRun(Request(fleet));

    private static void ScrubAndRun(Fleet fleet) => Scrub(fleet).Workers.RunFor(15_000);

    private Fleet WithUnequalCounts()
    {
        var fleet = Run(Distrust(Start("a a a a")).CreateCollection(), 1);
        var shard = fleet.Shards.First();
        var followerId = shard.Replicas.First(id => id != shard.LeaderId);
        var difference = new CountDifference(followerId, 400, shard.LeaderId, 600);
        return Apply(fleet, new RecordComparedCounts([new(shard.Id, shard.Epoch) { Difference = difference }]));
    }

    private static void RepairSmallerCopy(Fleet fleet)
    {
        var shard = fleet.Shards.First();
        var copy = new CopyToRepair(shard.Id, shard.CountDifference!.WorkerId, shard.Epoch, AcceptsLoss: false);
        Apply(fleet, new RequestRepairs([copy]));
        for (var round = 0; round < 10; round++)
        {
            ScrubAndRun(fleet);
        }
    }

    private static void DeleteDocs(Fleet fleet) => Apply(fleet, new DeleteCollection("docs"));

    private Fleet WithReason(CopyReason reason)
    {
        var fleet = Run(Distrust(AnnounceFullSnapshots(Start("a a a"))).CreateCollection(), 1);
        fleet.Cluster.SetReasons(1, reason, 3);
        return fleet;
    }

    private Fleet WithIdleShardsToDrain()
    {
        var fleet = Written();
        fleet.Workers.HasWriteTraffic = false;
        Run(fleet, 1).StartWorkers(1, 2, 3);
        return Run(Apply(Run(fleet, 1).AddWorkers("a"), new DrainWorker(1)), 1);
    }

    private Fleet WithLeadersRestartedDuringMoves()
    {
        var fleet = Apply(Written().AddWorkers("a"), new DrainWorker(1));
        fleet.Workers.RunUntil(() => fleet.Shards.Any(shard => shard.Move is { Phase: MovePhase.Adding }));
        fleet.Cluster.UnixMs += 1_000;
        fleet.StartWorkers(1, 2, 3);
        return Run(fleet, 2);
    }

    private Fleet WithReplicaThatItsGroupRemoved()
    {
        var fleet = Written();
        var group = fleet.Workers[1];
        group.RemoveMember(group.Members.First(id => id != group.Leader));
        return Run(fleet, 1);
    }

    private Fleet WithRemovalThatMightLoseVectors() =>
        Scrub(Place(Written(), 1), differences: [new(1, 2, "a"), new(2, 3, "b"), new(3, 1, "c")]);

    private static Fleet After(Fleet fleet, long durationMs)
    {
        fleet.Cluster.UnixMs += durationMs;
        return Run(fleet, 1);
    }

    private static Fleet Scrub(Fleet fleet, ImmutableArray<ulong>? poorIndexIds = null, ImmutableArray<CopyDifference>? differences = null) => Apply(fleet, new RecordScrub(
    [
        .. fleet.Shards.Select(shard => new ScrubbedShard(
            shard.Id, shard.Epoch, [.. shard.Replicas, .. fleet.State.SearchOnlyWorkerIds], poorIndexIds ?? [],
            new ScrubResult(fleet.State.Revision, ScrubSchedule.GetAppliedIndex(fleet.State, shard), [], differences ?? []))),
    ]));

    private static Fleet FindNothing(Fleet fleet)
    {
        var result = new ScrubResult(fleet.State.Revision, AppliedIndex: 1, [], []) { IsEmpty = true };
        var shards = fleet.Shards.Select(shard => new ScrubbedShard(shard.Id, shard.Epoch, [], [], result));
        return Apply(fleet, new RecordScrub([.. shards]));
    }

    private static void ConfirmAsEmpty(Fleet fleet)
    {
        var shards = fleet.Shards.Select(shard => new CheckedShard(shard.Id, shard.Epoch));
        var confirmation = new ConfirmCopies(1, fleet.State.Revision, [.. shards]);
        Apply(FindNothing(fleet), confirmation);
    }

    private static void KeepScrubbing(Fleet fleet)
    {
        for (var round = 0; round < 60 && fleet.Shards.Any(shard => shard.Replicas.Length > shard.ReplicationFactor); round++)
        {
            Scrub(fleet).Workers.RunFor(15_000);
        }
    }

    private static void Confirm(Fleet fleet, ulong workerId) =>
        Apply(fleet, new ConfirmCopies(workerId, fleet.State.Revision, [.. fleet.Shards.Select(shard => new CheckedShard(shard.Id, shard.Epoch))]));

    // The writes begin only once the worker has connected. Otherwise it would be known to have missed some.
    private Fleet WithUncheckedSearchOnlyWorker()
    {
        var fleet = Run(Register(Start("a a a"), 4, "a", WorkerCapability.SearchOnly), 1);
        fleet.Workers.HasWriteTraffic = false;
        Run(Distrust(fleet.CreateCollection()), 1).Workers.HasWriteTraffic = true;
        return Run(fleet, 1);
    }
}
