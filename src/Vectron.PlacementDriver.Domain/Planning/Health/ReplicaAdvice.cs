using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>
/// Adapts advice for operators that relies on new replicas, such as "add a worker", to clusters in which it would not
/// help. For example, basic workers get no new replicas. Without such an obstacle, the advice stays as it is.
/// </summary>
public sealed class ReplicaAdvice(PlacementSnapshot snapshot)
{
    /// <summary>Where the manual describes basic workers.</summary>
    internal const string SeeBasicManual = "see 'The programs of the specification' in docs/connect.md";

    /// <summary>How a cluster gets its first workers.</summary>
    internal const string FirstWorkers =
        "start workers: see docs/connect.md for real ones, or docs/getting-started.md for simulated ones";

    private const string BasicObstacle =
        "workers that report only shard leaders get no new replicas; " + SeeBasicManual;

    private const string EmptyObstacle =
        "without full_snapshots, new replicas start empty and need a refill; see docs/vectron-workers.md";

    private readonly bool hasBasicWorkers = snapshot.Workers.Values.Any(worker => worker.IsBasic);

    // A single worker without full snapshots is enough, because any new replica may be placed on that worker.
    private readonly bool newReplicasMayStartEmpty =
        !snapshot.Settings.TrustsReplicas && snapshot.Workers.Values.Any(TakesReplicasWithoutFullSnapshots);

    /// <summary>
    /// Adapts the advice in a refused command's message before the caller gets it. The outcome that the state machine
    /// stores does not change.
    /// </summary>
    public static CommandOutcome FitRefusal(Command command, CommandOutcome refusal, PlacementSnapshot state) =>
        RefusalAdvice.Fit(command, refusal, state);

    /// <summary>Whether a basic worker keeps one of the shards from changing its members.</summary>
    internal bool IsAnyPinnedByBasicWorker(IEnumerable<ulong> shardIds) =>
        hasBasicWorkers && GetActiveShards(shardIds).Any(IsPinnedByBasicWorker);

    // Skips unknown ids, and shards that are retiring or forming.
    private IEnumerable<Shard> GetActiveShards(IEnumerable<ulong> shardIds) =>
        shardIds.Select(snapshot.FindShard).OfType<Shard>().Where(HealthContext.ShouldCheck);

    private bool IsPinnedByBasicWorker(Shard shard)
    {
        if (!hasBasicWorkers)
        {
            return false;
        }

        // A dead replica on a basic worker pins the shard only if all its replicas are on basic workers.
        var hasLivingBasicHost = BasicWorkers.FindBasicHost(snapshot, shard) != 0;
        return hasLivingBasicHost || shard.Replicas.All(id => snapshot.Workers[id].IsBasic);
    }

    /// <summary>Says why the shards would get no complete new replicas; null if they would.</summary>
    internal string? FindRepairObstacle(IEnumerable<ulong> shardIds)
    {
        if (IsAnyPinnedByBasicWorker(shardIds))
        {
            return BasicObstacle;
        }

        // A repair may come much later, so even a shard that is still unwritten counts: it is expected to get writes.
        return newReplicasMayStartEmpty && GetActiveShards(shardIds).Any() ? EmptyObstacle : null;
    }

    /// <summary>Says why a worker's replicas would get no complete replacements; null if they would.</summary>
    internal string? FindRepairObstacle(Worker worker)
    {
        var holdsSoleReplicaOfShard = GetActiveShards(worker.Shards)
            .Where(shard => shard is { Bootstrapped: true, Replicas.Length: 1 })
            .Any(shard => shard.Replicas[0] == worker.Id);
        return holdsSoleReplicaOfShard
            ? "a shard's only replica cannot be replaced: without it, load the vectors into a new collection"
            : FindRepairObstacle(worker.Shards);
    }

    /// <summary>Appends the obstacle, if any, to advice that adds replicas to the shards.</summary>
    internal string ForNewReplicas(IEnumerable<ulong> shardIds, string advice) =>
        AppendObstacle(advice, FindRepairObstacle(shardIds));

    /// <summary>Appends the obstacle, if any, to advice that gives up a worker or its disk.</summary>
    internal string ForLostDisk(Worker worker, string advice) => AppendObstacle(advice, FindRepairObstacle(worker));

    private static string AppendObstacle(string advice, string? obstacle) =>
        obstacle is null ? advice : $"{advice}. But {obstacle}";

    /// <summary>Adapts advice that prepares for later repairs: it puts the remedy for the obstacle first.</summary>
    internal string ForRepairs(IEnumerable<ulong> shardIds, string advice) => FindRepairObstacle(shardIds) switch
    {
        null => advice,
        BasicObstacle =>
            $"first use workers that report members and announce full_snapshots, and only then {advice}. "
            + $"Until then, no replica can move; {SeeBasicManual}",
        // The only other obstacle is EmptyObstacle.
        _ => $"first use workers that announce full_snapshots, and only then {advice}. Until then, new replicas start "
            + "empty, and more workers can leave a refill without a donor; see docs/vectron-workers.md",
    };

    /// <summary>
    /// Adapts advice that needs moves now. Acts like <c>ForRepairs</c>, but only if a shard already cannot move.
    /// </summary>
    internal string ForMoves(IEnumerable<ulong> shardIds, string advice) =>
        FindUnmovable(shardIds).Any() ? ForRepairs(shardIds, advice) : advice;

    /// <summary>Finds the shards whose replicas cannot move right now.</summary>
    internal IEnumerable<Shard> FindUnmovable(IEnumerable<ulong> shardIds) =>
        GetActiveShards(shardIds).Where(shard => IsPinnedByBasicWorker(shard) || MayGetEmptyReplicaNow(shard));

    private bool MayGetEmptyReplicaNow(Shard shard) =>
        newReplicasMayStartEmpty && shard.Bootstrapped && CopyRule.NewReplicaMayBeEmpty(snapshot, shard);

    /// <summary>Says what it means that the shards have no spare worker.</summary>
    internal string DescribeNoSpare(IEnumerable<ulong> shardIds) => FindRepairObstacle(shardIds) is { } obstacle
        ? $"no spare worker, but one would repair nothing: {obstacle}"
        : "no spare worker: a dead replica can be replaced only after you add a worker";

    private static bool TakesReplicasWithoutFullSnapshots(Worker worker) =>
        worker is { HasFullSnapshots: false, IsSearchOnly: false, IsRetired: false };
}
