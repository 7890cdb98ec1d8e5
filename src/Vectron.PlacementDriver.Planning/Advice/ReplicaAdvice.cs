using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Advice;

/// <summary>
/// Adapts advice for operators that relies on new replicas, such as "add a worker". Two obstacles can make such advice
/// useless: basic workers get no new replicas, and without full snapshots new replicas start empty. If the cluster has
/// neither obstacle, the advice stays as it is.
/// </summary>
public sealed class ReplicaAdvice(PlacementSnapshot snapshot)
{
    /// <summary>Where the manual describes basic workers.</summary>
    internal const string SeeBasicManual =
        "see 'The programs of the specification' in docs/appendices/vectron-workers.md";

    /// <summary>The command that changes a collection's rules, without its operand.</summary>
    internal static readonly AdviceText SetPlacement = ShellCommand.Template("placement set");

    /// <summary>Why a former member cannot get a shard back, and what lifts that limit.</summary>
    internal const string ReturnNeedsRejoin =
        "former members can return only with the capability 'rejoin' (change 16 in docs/appendices/worker-changes.md)";

    /// <summary>How a cluster gets its first workers.</summary>
    internal const string FirstWorkers =
        "start workers: see docs/start/connect.md for real ones, or docs/start/try-it.md for simulated ones. "
        + "If these nodes replace an earlier cluster, first read docs/reference/disasters.md#a-lost-state";

    private readonly bool hasBasicWorkers = snapshot.Workers.Values.Any(worker => worker.IsBasic);

    // A single worker without full snapshots is enough, because any new replica may be placed on that worker.
    private readonly bool newReplicasMayStartEmpty =
        !snapshot.Settings.TrustsReplicas && snapshot.Workers.Values.Any(TakesReplicasWithoutFullSnapshots);

    private enum Obstacle
    {
        None,
        BasicWorker,
        NoFullSnapshots,
    }

    /// <summary>
    /// Adapts the advice in a refused command's message before the caller gets it. The outcome that the state machine
    /// stores does not change.
    /// </summary>
    public static CommandOutcome FitRefusal(Command command, CommandOutcome refusal, PlacementSnapshot state) =>
        RefusalAdvice.Adapt(command, refusal, state);

    /// <summary>Adapts advice that adds replicas to the shards. The result is "ADVICE. But OBSTACLE".</summary>
    internal AdviceText AppendObstacle(IEnumerable<ulong> shardIds, AdviceText advice) =>
        JoinWithBut(advice, DescribeObstacle(shardIds));

    /// <summary>Adapts advice that gives up a worker or its disk. The result is "ADVICE. But OBSTACLE".</summary>
    internal AdviceText AppendObstacle(Worker worker, AdviceText advice) =>
        JoinWithBut(advice, FindObstacleToReplacing(worker));

    /// <summary>The sentence that offers <c>disk-lost</c> for a worker, which the command calls by this id.</summary>
    internal AdviceText AdviseIfDiskIsGone(Worker worker, string id) =>
        AppendObstacle(worker, "Only if its disk is gone, run " + ShellCommand.Of("worker disk-lost", id));

    /// <summary>Adapts advice that prepares for repairs. The result is "first REMEDY, and only then ADVICE".</summary>
    internal AdviceText PrependRemedy(IEnumerable<ulong> shardIds, AdviceText advice) => FindObstacle(shardIds) switch
    {
        Obstacle.BasicWorker =>
            "first use workers that report members and announce full_snapshots, and only then " + advice
            + $". Until then, no replica can move; {SeeBasicManual}",
        Obstacle.NoFullSnapshots =>
            "first use workers that announce full_snapshots, and only then " + advice
            + ". Until then, new replicas start empty; "
            + "see docs/appendices/vectron-workers.md",
        _ => advice,
    };

    /// <summary>Like <see cref="PrependRemedy"/>, but keeps the advice if all the shards can move right now.</summary>
    internal AdviceText PrependRemedyIfUnmovable(IEnumerable<ulong> shardIds, AdviceText advice) =>
        FindUnmovable(shardIds).Any() ? PrependRemedy(shardIds, advice) : advice;

    /// <summary>Like <see cref="PrependRemedyIfUnmovable"/>, and names the pool that needs the workers.</summary>
    internal AdviceText ForNewWorkers(IEnumerable<ulong> shardIds, AdviceText advice) =>
        AppendPool(shardIds, PrependRemedyIfUnmovable(shardIds, advice));

    /// <summary>Adapts advice to add workers, which would join the default pool and not that of the shards.</summary>
    internal AdviceText AppendPool(IEnumerable<ulong> shardIds, AdviceText advice)
    {
        var pools = GetActiveShards(shardIds).Select(shard => snapshot.Collections[shard.Collection].Placement.Pool);
        return snapshot.PoolMembers.IsEmpty || pools.OfType<string>().FirstOrDefault() is not { } pool
            ? advice
            : advice + $". A new worker helps pool '{pool}' only after "
                + ShellCommand.Template($"pools add {pool} WORKER");
    }

    /// <summary>Adapts advice to add workers, if a former member would help but cannot return to its shard.</summary>
    internal string AppendLimitOnReturns(IEnumerable<ulong> shardIds, string advice) =>
        GetActiveShards(shardIds).Any(HasBarredWorker) ? $"{advice}; {ReturnNeedsRejoin}" : advice;

    private bool HasBarredWorker(Shard shard) => shard.FormerHosts.Any(host =>
        snapshot.FindWorker(host.WorkerId) is { IsRetired: false } worker
        && ReturnRule.IsBarred(snapshot, shard, worker));

    /// <summary>Says what it means that the shards have no spare worker.</summary>
    internal string DescribeNoSpare(IEnumerable<ulong> shardIds) => DescribeObstacle(shardIds) is { } obstacle
        ? $"no spare worker, but one would repair nothing: {obstacle}"
        : "no spare worker: a dead replica can be replaced only after you add a worker";

    /// <summary>
    /// Says why a worker's replicas would get no complete replacements; null if they would. Besides the two usual
    /// obstacles, the worker may hold the only replica of a shard.
    /// </summary>
    internal string? FindObstacleToReplacing(Worker worker) => HoldsSoleReplica(worker)
        ? "a shard's only replica cannot be replaced: without it, load the vectors into a new collection"
        : DescribeObstacle(worker.Shards);

    /// <summary>Whether a repair could give each of the shards a complete new replica.</summary>
    internal bool WouldNewReplicasBeComplete(IEnumerable<ulong> shardIds) => FindObstacle(shardIds) == Obstacle.None;

    /// <summary>Finds the shards whose replicas cannot move right now.</summary>
    internal IEnumerable<Shard> FindUnmovable(IEnumerable<ulong> shardIds) =>
        GetActiveShards(shardIds).Where(shard => IsBlockedByBasicWorker(shard) || MayGetEmptyReplicaNow(shard));

    /// <summary>Finds the shards that lack replicas, and might get empty ones on the given workers.</summary>
    /// <remarks>A shard counts even if it seems unwritten, because writes reach the state many seconds late.</remarks>
    internal IEnumerable<Shard> FindGettingEmptyReplicas(IEnumerable<ulong> shardIds, IEnumerable<Worker> targets)
    {
        if (!newReplicasMayStartEmpty)
        {
            return [];
        }

        var hasUnsafeTarget = targets.Any(TakesReplicasWithoutFullSnapshots);
        return GetActiveShards(shardIds)
            .Where(shard => shard.Replicas.Length < shard.ReplicationFactor && !IsBlockedByBasicWorker(shard))
            .Where(shard => hasUnsafeTarget || shard.Replicas.Any(id => !snapshot.Workers[id].HasFullSnapshots));
    }

    /// <summary>Whether a basic worker keeps one of the shards from changing its members.</summary>
    internal bool IsAnyBlockedByBasicWorker(IEnumerable<ulong> shardIds) =>
        hasBasicWorkers && GetActiveShards(shardIds).Any(IsBlockedByBasicWorker);

    // This runs for every silent worker, so it avoids LINQ.
    private bool HoldsSoleReplica(Worker worker)
    {
        foreach (var id in worker.ShardIds)
        {
            if (snapshot.FindShard(id) is { Bootstrapped: true, Replicas: [var soleId] } shard
                && soleId == worker.Id
                && HealthContext.ShouldCheck(shard))
            {
                return true;
            }
        }

        return false;
    }

    private string? DescribeObstacle(IEnumerable<ulong> shardIds) => FindObstacle(shardIds) switch
    {
        Obstacle.BasicWorker => "workers that report only shard leaders get no new replicas; " + SeeBasicManual,
        Obstacle.NoFullSnapshots =>
            "without full_snapshots, new replicas start empty; "
            + "see docs/appendices/vectron-workers.md",
        _ => null,
    };

    private Obstacle FindObstacle(IEnumerable<ulong> shardIds)
    {
        if (IsAnyBlockedByBasicWorker(shardIds))
        {
            return Obstacle.BasicWorker;
        }

        // Even an unwritten shard counts, because it is expected to get writes before it needs a repair.
        return newReplicasMayStartEmpty && GetActiveShards(shardIds).Any() ? Obstacle.NoFullSnapshots : Obstacle.None;
    }

    private bool IsBlockedByBasicWorker(Shard shard) =>
        hasBasicWorkers && (HasLivingBasicHost(shard) || HasOnlyBasicReplicas(shard));

    private bool HasLivingBasicHost(Shard shard) => BasicWorkers.FindBasicHost(snapshot, shard) != 0;

    private bool HasOnlyBasicReplicas(Shard shard) => shard.Replicas.All(id => snapshot.Workers[id].IsBasic);

    private bool MayGetEmptyReplicaNow(Shard shard) =>
        newReplicasMayStartEmpty && shard.Bootstrapped && snapshot.CopyRules.NewReplicaMayBeEmpty(snapshot, shard);

    // Skips unknown ids, and shards that are retiring or forming.
    private IEnumerable<Shard> GetActiveShards(IEnumerable<ulong> shardIds) =>
        shardIds.Select(snapshot.FindShard).OfType<Shard>().Where(HealthContext.ShouldCheck);

    private static AdviceText JoinWithBut(AdviceText advice, string? obstacle) =>
        obstacle is null ? advice : advice + $". But {obstacle}";

    private static bool TakesReplicasWithoutFullSnapshots(Worker worker) =>
        worker is { HasFullSnapshots: false, IsSearchOnly: false, IsRetired: false };
}
