using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Checkers;
using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Planning.Diagnosis;

/// <summary>The health of a whole cluster: the findings of all checkers for one snapshot. Immutable.</summary>
public sealed class HealthReport
{
    private readonly PlacementSnapshot snapshot;
    private readonly int[] workerCountsByHealth = new int[Enum.GetValues<WorkerHealth>().Length];
    private readonly int[] shardCountsByHealth = new int[Enum.GetValues<ShardHealth>().Length];

    // Each shard checker has an entry.
    private readonly ViolatingShards[] violatingShardsByChecker;

    private HealthReport(
        PlacementSnapshot snapshot,
        ImmutableArray<Checker> checkers,
        bool estimatesTime,
        ImmutableSortedSet<string>? focus = null)
    {
        this.snapshot = snapshot;
        violatingShardsByChecker =
            [.. checkers.OfType<ShardChecker>().Select(checker => new ViolatingShards(checker))];

        // This plan is never executed. It only lets the findings say which moves the driver would start.
        var planning = new MovePlanning(snapshot, enforcesMoveLimits: false) { Focus = focus };
        var context = planning.Health;
        foreach (var worker in snapshot.Workers.Values)
        {
            workerCountsByHealth[(int)HealthOf.Worker(worker)]++;
        }

        // The planning lists the shards in order of id, without those that are retiring or forming.
        foreach (var shard in planning.ShardsInScope)
        {
            var tally = ShardTally.Of(snapshot, shard);
            AddToStatistics(tally);
            ViolatingShards.Check(context, tally, violatingShardsByChecker);
        }

        var backlog = estimatesTime ? MoveBacklog.Find(context) : null;
        var builder = new FindingBuilder(planning, backlog?.Describe());
        var findings = checkers.SelectMany(checker => BuildFindings(builder, checker));
        Findings = [.. findings.OrderByDescending(finding => finding.Severity)];
        Limits = focus is null ? context.Limits : [];
    }

    /// <summary>The names of all checks.</summary>
    public static ImmutableArray<string> CheckNames { get; } =
        [.. CheckerList.All.Select(checker => checker.Definition.Name).Distinct(StringComparer.Ordinal)];

    /// <summary>What is wrong: errors first, then in the order of <see cref="CheckerList"/>.</summary>
    public ImmutableArray<Finding> Findings { get; }

    /// <summary>How much of each limit on the state is in use; empty in a report on some collections.</summary>
    public ImmutableArray<LimitUse> Limits { get; }

    /// <summary>Whether something is broken or missing. Risks alone, such as the lack of a spare worker, do not degrade a cluster.</summary>
    public bool IsDegraded => Findings.Any(finding => finding.DegradesCluster);

    /// <summary>The number of shards that receive requests. Retiring and forming shards do not count.</summary>
    public int ShardCount => shardCountsByHealth.Sum();

    /// <summary>
    /// The number of shards that have no majority, or fewer usable replicas than their replication factor.
    /// </summary>
    public int UnderReplicatedShardCount => ShardCount - CountOf(ShardHealth.Full);

    /// <summary>The number of shards without a serving leader.</summary>
    public int LeaderlessShardCount { get; private set; }

    /// <summary>
    /// The number of shards with an unverified or marked copy; this has nothing to do with suspect workers. Shards
    /// with a move in progress do not count.
    /// </summary>
    public int SuspectShardCount { get; private set; }

    /// <summary>The longest time without a clean scrub among the shards that need regular scrubs; 0 if there are none.</summary>
    public long LongestUnscrubbedMs { get; private set; }

    /// <summary>Runs all checkers, in a single pass over the shards.</summary>
    public static HealthReport Of(PlacementSnapshot snapshot) => new(snapshot, CheckerList.All, estimatesTime: true);

    /// <summary>The number of workers with the given health.</summary>
    public int CountOf(WorkerHealth health) => workerCountsByHealth[(int)health];

    /// <summary>The number of shards with the given health.</summary>
    public int CountOf(ShardHealth health) => shardCountsByHealth[(int)health];

    /// <summary>Counts the shards of which a finding says that writes fail.</summary>
    public int CountUnwritableShards()
    {
        var stopped = violatingShardsByChecker.Where(entry => entry.Checker is MajorityChecker or LeaderChecker);
        return SignsOfLife.CountUnled(snapshot, stopped.SelectMany(entry => entry.ShardIds).Distinct());
    }

    /// <summary>Runs only the selected checkers, and leaves out how long moves will take.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="shouldRun">Selects the checkers.</param>
    /// <param name="focus">The only collections whose shards are checked; null for all.</param>
    internal static HealthReport Of(
        PlacementSnapshot snapshot, Func<Checker, bool> shouldRun, ImmutableSortedSet<string>? focus) =>
        new(snapshot, [.. CheckerList.All.Where(shouldRun)], estimatesTime: false, focus);

    private void AddToStatistics(in ShardTally tally)
    {
        var shard = tally.Shard;
        shardCountsByHealth[(int)tally.Health]++;
        if (!tally.HasLeader)
        {
            LeaderlessShardCount++;
        }

        if (shard is { Bootstrapped: true, Move: null } && HasUnverifiedOrMarkedCopy(tally))
        {
            SuspectShardCount++;
        }

        var ageMs = ScrubSchedule.GetAgeMs(snapshot, shard);
        if (ageMs > LongestUnscrubbedMs && ScrubSchedule.NeedsRegularScrubs(snapshot, shard))
        {
            LongestUnscrubbedMs = ageMs;
        }
    }

    // FindMarkedReplica returns 0 if no replica is marked.
    private static bool HasUnverifiedOrMarkedCopy(in ShardTally tally) =>
        tally.UnverifiedCount > 0 || tally.Shard.FindMarkedReplica() != 0;

    private IEnumerable<Finding> BuildFindings(FindingBuilder builder, Checker checker) => checker switch
    {
        ShardChecker shardChecker => builder.BuildForShards(GetViolatingShards(shardChecker)),
        WorkerChecker workerChecker => builder.BuildForWorkers(workerChecker, snapshot.Workers.Values),
        _ => builder.BuildForCluster((ClusterChecker)checker),
    };

    private ViolatingShards GetViolatingShards(ShardChecker checker) =>
        Array.Find(violatingShardsByChecker, entry => entry.Checker == checker)!;
}
