using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Scheduling.Fixes;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>All checkers. The planner, <see cref="HealthReport"/> and the explanations all use this list.</summary>
internal static class CheckerList
{
    /// <summary>
    /// The checkers, most urgent first. Moves are planned in this order, and findings of equal severity are shown in
    /// this order too.
    /// </summary>
    public static ImmutableArray<Checker> All { get; } =
    [
        new LostStateChecker(),
        new FreezeChecker(),
        new MissingDataChecker(),
        new CommonCauseChecker(),
        new MajorityChecker(),
        new LeaderChecker(),
        new SuspectWorkerChecker(),
        new StartingShardChecker(),
        new LastCopyChecker(),
        new MarkedCopyChecker(),
        new PoorIndexChecker(),
        new DifferingCopyChecker(),
        new UnequalCountChecker(),
        new ZeroCountChecker(),
        new SplitLogChecker(),
        new SilentWorkerChecker(),
        new RetiredWorkerChecker(),
        new JoiningWorkerChecker(),
        new NewerStateChecker(),
        new ForeignDiskChecker(),
        new HungWorkerChecker(),
        new IgnoredListChecker(),
        new RemovedReplicaChecker(),
        new OutsiderChecker(),
        new LagChecker(),
        new ListSizeChecker(),
        new ReplicationFactorChecker(),
        new RestrictiveRuleChecker(),
        new AtRiskChecker(),
        new RedundancyChecker(),
        new SurplusChecker(),
        new CopyRepairChecker(),
        new IdleShardChecker(),
        new UnprovenTargetChecker(),
        new DrainChecker(),
        new PlacementRuleChecker(),
        new DiskChecker(),
        new ZoneSpreadChecker(),
        new RackSpreadChecker(),
        new HostSpreadChecker(),
        new CollectionSpreadChecker(),
        new LimitChecker(),
        new CrowdedWorkerChecker(),
        new LargeShardChecker(),
        new RequestedSplitChecker(),
        new ChangedWorkerChecker(),
        new LocationSpellingChecker(),
        new ZoneLayoutChecker(),
        new UnknownNameChecker(),
        new UnsteadyWorkerChecker(),
        new SlowWorkerChecker(),
        new DrainedWorkerChecker(),
        new LeftFolderChecker(),
        new BasicWorkerChecker(),
        new UnverifiedCopyChecker(),
        new UnprovenCopyChecker(),
        new EmptySnapshotChecker(),
        new EmptyShardChecker(),
        new ScrubDueChecker(),
        new OverdueScrubChecker(),
        new SearchOnlyChecker(),
        new TrustReplicasChecker(),
        new SpareChecker(),
        new RepairHeadroomChecker(),
        new PoolMemberChecker(),
        new NewWorkerChecker(),
        new PauseChecker(),
    ];
}
