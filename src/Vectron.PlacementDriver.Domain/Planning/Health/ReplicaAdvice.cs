using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>
/// Adapts advice for operators that relies on new replicas. Two obstacles can defeat such advice: basic workers get no
/// new replicas, and on workers without <see cref="WorkerCapability.FullSnapshots"/> new replicas start empty.
/// </summary>
/// <remarks>
/// Without an obstacle, advice such as "add a worker" stays as it is. Otherwise it takes one of two forms:
/// <para><see cref="ForNewReplicas"/> and <see cref="ForLostDisk"/> append the obstacle: "add a worker. But without
/// full_snapshots, new replicas start empty".</para>
/// <para><see cref="ForRepairs"/> and <see cref="ForMoves"/> put the remedy first: "first use workers that announce
/// full_snapshots, and only then add a worker".</para>
/// </remarks>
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
    private readonly bool mayStartEmpty =
        !snapshot.Settings.TrustsReplicas && snapshot.Workers.Values.Any(MayStartReplicasEmpty);

    /// <summary>
    /// Adapts the advice in a refused command's message before the caller gets it. The outcome that the state machine
    /// stores does not change.
    /// </summary>
    public static CommandOutcome FitRefusal(Command command, CommandOutcome refusal, PlacementSnapshot state)
    {
        if (refusal.Reason != RejectionReason.FailedPrecondition || state.Freeze is not null)
        {
            return refusal;
        }

        if (command is CreateCollection && state.Workers.Count == 0)
        {
            var nextStep = LostState.IsEvident(state) ? $"{LostState.Problem}; {LostState.Advice}" : FirstWorkers;
            return CommandOutcome.Rejected(refusal.Reason.Value, $"{refusal.Message}; {nextStep}");
        }

        var worker = command switch
        {
            DrainWorker drain => state.FindWorker(drain.WorkerId),
            RemoveWorker removal => state.FindWorker(removal.WorkerId),
            _ => null,
        };
        if (worker is null)
        {
            return refusal;
        }

        var advice = new ReplicaAdvice(state);
        var message = advice.RewordIfUnmovable(command, worker, refusal.Message);
        return CommandOutcome.Rejected(refusal.Reason.Value, advice.ForLostDisk(worker, message));
    }

    /// <summary>Whether a basic worker keeps one of the shards from changing its members.</summary>
    internal bool IsAnyPinnedByBasicWorker(IEnumerable<ulong> shardIds) =>
        hasBasicWorkers && GetShards(shardIds).Any(IsPinnedByBasicWorker);

    /// <summary>Says why the shards would get no complete new replicas; null if they would.</summary>
    internal string? FindRepairObstacle(IEnumerable<ulong> shardIds)
    {
        if (IsAnyPinnedByBasicWorker(shardIds))
        {
            return BasicObstacle;
        }

        return mayStartEmpty && GetShards(shardIds).Any() ? EmptyObstacle : null;
    }

    /// <summary>Says why a worker's replicas would get no complete replacements; null if they would.</summary>
    internal string? FindRepairObstacle(Worker worker)
    {
        var holdsSoleReplicaOfShard = GetShards(worker.Shards)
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

    /// <summary>
    /// Puts the remedy before advice that prepares for later repairs. Shards that are still empty count too, because
    /// they are expected to get writes.
    /// </summary>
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

    /// <summary>Like <see cref="ForRepairs"/>, but only if one of the shards cannot move right now.</summary>
    internal string ForMoves(IEnumerable<ulong> shardIds, string advice) =>
        FindUnmovable(shardIds).Any() ? ForRepairs(shardIds, advice) : advice;

    /// <summary>Says what it means that the shards have no spare worker.</summary>
    internal string DescribeNoSpare(IEnumerable<ulong> shardIds) => FindRepairObstacle(shardIds) is { } obstacle
        ? $"no spare worker, but one would repair nothing: {obstacle}"
        : "no spare worker: a dead replica can be replaced only after you add a worker";

    private static bool MayStartReplicasEmpty(Worker worker) =>
        worker is { HasFullSnapshots: false, IsSearchOnly: false, IsRetired: false };

    private static string AppendObstacle(string advice, string? obstacle) =>
        obstacle is null ? advice : $"{advice}. But {obstacle}";

    // If the worker's replicas cannot move at all, the result says why, instead of giving advice that needs moves.
    private string RewordIfUnmovable(Command command, Worker worker, CodedMessage message)
    {
        // CannotDrain advises adding a worker, and HoldsReplicas advises a drain.
        var advisesMoves = message.Code is MessageCode.CannotDrain or MessageCode.HoldsReplicas;
        if (!advisesMoves)
        {
            return message.ToString();
        }

        if (ExplainIfUnmovable(worker) is not { } drainObstacle)
        {
            return message.ToString();
        }

        return command is RemoveWorker
            ? $"a worker that still holds replicas cannot be removed, and {drainObstacle}"
            : drainObstacle.ToString();
    }

    private CodedMessage? ExplainIfUnmovable(Worker worker)
    {
        var shards = FindUnmovable(worker.Shards).ToArray();
        if (shards.Length == 0)
        {
            return null;
        }

        return BasicWorkers.FindObstacle(snapshot, shards[0]) is { } obstacle
            ? MessageCode.CannotDrainBecause.With(worker.Id, obstacle)
            : MessageCode.CannotDrainCopies.With(worker.Id, shards.Length, worker.Shards.Count, shards[0].Id);
    }

    private IEnumerable<Shard> FindUnmovable(IEnumerable<ulong> shardIds) =>
        GetShards(shardIds).Where(shard => IsPinnedByBasicWorker(shard) || MayGetEmptyReplica(shard));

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

    private bool MayGetEmptyReplica(Shard shard) =>
        mayStartEmpty && shard.Bootstrapped && CopyRule.NewReplicaMayBeEmpty(snapshot, shard);

    // Skips unknown ids, and shards that are retiring or forming.
    private IEnumerable<Shard> GetShards(IEnumerable<ulong> shardIds) =>
        shardIds.Select(snapshot.FindShard).OfType<Shard>().Where(HealthContext.ShouldCheck);
}
