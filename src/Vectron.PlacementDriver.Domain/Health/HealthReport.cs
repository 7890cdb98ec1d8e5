using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Scheduling;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>The health of a whole cluster: what every checker finds in one state. Immutable.</summary>
public sealed class HealthReport
{
    private readonly PlacementSnapshot snapshot;
    private readonly int[] workers = new int[Enum.GetValues<WorkerHealth>().Length];
    private readonly int[] shards = new int[Enum.GetValues<ShardHealth>().Length];
    private readonly (ShardChecker Checker, List<ulong> ShardIds)[] violations;

    private HealthReport(PlacementSnapshot snapshot, ImmutableArray<Checker> checkers)
    {
        this.snapshot = snapshot;
        violations = [.. checkers.OfType<ShardChecker>().Select(checker => (checker, new List<ulong>()))];
        var planning = new MovePlanning(snapshot, isLimited: false);
        foreach (var worker in snapshot.Workers.Values)
        {
            workers[(int)HealthOf.Worker(worker)]++;
        }

        foreach (var shard in planning.Health.Shards)
        {
            Check(planning.Health, ShardTally.Of(snapshot, shard));
        }

        var builder = new FindingBuilder(planning);
        Findings = [.. checkers.SelectMany(checker => checker switch
        {
            ShardChecker shardChecker => builder.Build(shardChecker, Array.Find(violations, entry => entry.Checker == checker).ShardIds),
            WorkerChecker workerChecker => builder.Build(workerChecker, snapshot.Workers.Values),
            _ => builder.Build((ClusterChecker)checker),
        }).OrderByDescending(finding => finding.Severity)];
    }

    /// <summary>The names of all checks.</summary>
    public static ImmutableArray<string> Checks { get; } = [.. CheckerList.All.Select(checker => checker.Name).Distinct(StringComparer.Ordinal)];

    /// <summary>What is wrong: errors first, then in the order of <see cref="CheckerList"/>.</summary>
    public ImmutableArray<Finding> Findings { get; }

    /// <summary>Whether something is broken or missing. Risks alone, such as the lack of a spare worker, do not degrade a cluster.</summary>
    public bool IsDegraded => Findings.Any(finding => finding.Degrades);

    /// <summary>The number of shards that serve keys.</summary>
    public int Shards => shards.Sum();

    /// <summary>
    /// The number of shards that have no majority, or fewer usable replicas than their replication factor.
    /// </summary>
    public int UnderReplicatedShards => Shards - CountOf(ShardHealth.Full);

    /// <summary>Shards without a serving leader.</summary>
    public int LeaderlessShards { get; private set; }

    /// <summary>
    /// Shards with a replica that is known or suspected to lack vectors. Shards that are moving do not count.
    /// </summary>
    public int DoubtfulShards { get; private set; }

    /// <summary>Runs all checkers. Walks once over all shards.</summary>
    public static HealthReport Of(PlacementSnapshot snapshot) => new(snapshot, CheckerList.All);

    /// <summary>The number of workers with the given health.</summary>
    public int CountOf(WorkerHealth health) => workers[(int)health];

    /// <summary>The number of shards with the given health.</summary>
    public int CountOf(ShardHealth health) => shards[(int)health];

    /// <summary>The number of violations that a check found.</summary>
    public int CountViolations(string check) => Findings.Where(finding => finding.Check == check).Sum(finding => finding.Count);

    /// <summary>Describes each of a shard's violations in a few words; empty if there are none.</summary>
    public ImmutableArray<string> ProblemsOf(ulong shardId) =>
    [
        .. violations.Where(entry => entry.ShardIds.BinarySearch(shardId) >= 0)
            .Select(entry => entry.Checker.Describe(snapshot, ShardTally.Of(snapshot, snapshot.Shards[shardId])))
            .OfType<string>(),
    ];

    /// <summary>Runs only the selected checkers.</summary>
    internal static HealthReport Of(PlacementSnapshot snapshot, Func<Checker, bool> isWanted) => new(snapshot, [.. CheckerList.All.Where(isWanted)]);

    private void Check(HealthContext context, in ShardTally tally)
    {
        var shard = tally.Shard;
        shards[(int)tally.Health]++;
        LeaderlessShards += tally.HasLeader ? 0 : 1;
        DoubtfulShards += shard is { Bootstrapped: true, Move: null } && (tally.Unverified > 0 || CopyMarks.FindMarkedReplica(shard) != 0) ? 1 : 0;
        foreach (var (checker, shardIds) in violations)
        {
            if (checker.IsViolated(context, tally))
            {
                shardIds.Add(shard.Id);
            }
        }
    }
}
