using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>The moves that repairs and drains still need, and how long they will take.</summary>
/// <remarks>
/// The moves are counted without choosing their targets. Unlike a plan, that is cheap enough for every health report,
/// covers a whole lost zone, and includes a shard's second and later moves.
/// </remarks>
internal sealed class MoveBacklog
{
    private readonly PlacementSnapshot snapshot;
    private readonly MoveBottleneck bottleneck;
    private readonly int runningCount;

    private MoveBacklog(HealthContext context, int runningCount)
    {
        snapshot = context.Snapshot;
        bottleneck = new MoveBottleneck(snapshot);
        this.runningCount = runningCount;
        foreach (var shard in FindAffectedShards().Where(shard => CanGetReplica(context, shard)))
        {
            AddReplacements(shard);
            AddMissingReplicas(context, shard);
        }
    }

    /// <summary>The number of moves that have not started.</summary>
    public int WaitingCount => bottleneck.WaitingCount;

    /// <summary>Counts the moves; null if no repair or drain is under way.</summary>
    public static MoveBacklog? Find(HealthContext context)
    {
        var snapshot = context.Snapshot;
        var runningCount = snapshot.MovingShards.Select(id => snapshot.Shards[id])
            .Count(shard => shard.IsMoving && IsUnpausedRepairOrDrain(snapshot, shard.Move!.Kind));
        return runningCount == 0 ? null : new MoveBacklog(context, runningCount);
    }

    /// <summary>Estimates the time left in milliseconds, or returns <see cref="MoveTimeEstimator.Unknown"/>.</summary>
    /// <param name="plannedCount">The size of a plan that may also have other kinds of moves; 0 for none.</param>
    public long EstimateMs(int plannedCount = 0) => MoveTimeEstimator.EstimateMs(
        snapshot, Math.Max(plannedCount, WaitingCount), bottleneck.CountWaves());

    /// <summary>Says how much work is left, how long it will take, and which settings limit it.</summary>
    public string Describe()
    {
        var moves = Plural.Of(runningCount + WaitingCount, "move");
        var remainingMs = EstimateMs();
        var time = remainingMs == MoveTimeEstimator.Unknown
            ? "but the time cannot be estimated yet"
            : $"which will take about {MoveTimeEstimator.Format(remainingMs)}";
        return $"Repairs and drains have {moves} left, {time}. {DescribeLimits()}".TrimEnd();
    }

    private string? DescribeLimits()
    {
        var settings = string.Join(" and ", bottleneck.FindExhaustedSettings());
        return settings.Length == 0
            ? null
            : $"The pace is limited by {settings}; see 'How fast replicas move' in docs/operate/placement.md.";
    }

    private static bool IsUnpausedRepairOrDrain(PlacementSnapshot snapshot, MoveKind kind) => kind switch
    {
        MoveKind.Repair or MoveKind.FillUp => snapshot.MaySchedule(SchedulingKind.Repair),
        MoveKind.Drain => snapshot.MaySchedule(SchedulingKind.Drain),
        _ => false,
    };

    private IEnumerable<Shard> FindAffectedShards()
    {
        var sources = snapshot.Workers.Values.Where(
            worker => worker.IsDown || worker.IsDraining || !RunningReplicas.RunsAllShards(worker));
        return WorkerCopies.GetShardsToScan(snapshot, [.. sources])
            .Where(shard => !snapshot.MisreplicatedShards.Contains(shard.Id))
            .Concat(snapshot.MisreplicatedShards.Select(id => snapshot.Shards[id]));
    }

    private bool CanGetReplica(HealthContext context, Shard shard) =>
        (shard.IsMoving || MoveStartRule.FindObstacle(snapshot, shard) is null)
        && snapshot.HasLiveMajority(shard)
        && context.HasSpareWorker(shard);

    private void AddReplacements(Shard shard)
    {
        foreach (var replica in snapshot.GetReplicas(shard))
        {
            var mustLeave = replica.IsDead || replica is { Worker.IsDraining: true, IsLive: true };
            var isBeingReplaced = shard.Move?.SourceId == replica.WorkerId;
            if (mustLeave && !isBeingReplaced)
            {
                AddIfAllowed(shard, replica.IsDead ? MoveKind.Repair : MoveKind.Drain, replica.WorkerId);
            }
        }
    }

    private void AddMissingReplicas(HealthContext context, Shard shard)
    {
        var isOneArriving = shard.Move is { HasTarget: true } move && !shard.Replicas.Contains(move.TargetId);
        var missingCount = shard.ReplicationFactor - shard.Replicas.Length - (isOneArriving ? 1 : 0);
        if (missingCount <= 0)
        {
            return;
        }

        var possibleCount = Math.Min(missingCount, context.GetMatchingWorkers(shard).CountSpareWorkers(shard));
        for (var i = 0; i < possibleCount; i++)
        {
            AddIfAllowed(shard, MoveKind.FillUp, sourceId: 0);
        }
    }

    private void AddIfAllowed(Shard shard, MoveKind kind, ulong sourceId)
    {
        if (IsUnpausedRepairOrDrain(snapshot, kind)
            && snapshot.CopyRules.MayReplace(snapshot, shard, kind, sourceId, target: null))
        {
            bottleneck.AddWaitingMove(shard, sourceId);
        }
    }
}
