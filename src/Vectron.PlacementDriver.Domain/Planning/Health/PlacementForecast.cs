using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>
/// Predicts where replicas will be once all necessary moves are done. Balancing moves are ignored, because they never
/// worsen the spread of replicas over zones and racks.
/// </summary>
internal static class PlacementForecast
{
    // Each planning round makes at most one move per shard, and a shard has at most seven replicas to replace. This
    // limit allows one extra round.
    private const int MaxRounds = 8;

    /// <summary>
    /// Returns the state as it will be after the running moves and all moves that the checkers plan have completed. The
    /// result is approximate: use it only to count replicas.
    /// </summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="scope">The only shards for which moves are planned; null for all.</param>
    /// <param name="cancellationToken">Stops the planning.</param>
    public static PlacementSnapshot Predict(PlacementSnapshot snapshot, ImmutableSortedSet<ulong>? scope, CancellationToken cancellationToken)
    {
        snapshot = AssumeCleanScrubs(SimulateCompletion(snapshot, FindRunningMoves(snapshot)));
        for (var round = 0; round < MaxRounds; round++)
        {
            var moves = MovePlanner.PlanFixes(snapshot, scope, cancellationToken);
            if (moves.IsEmpty)
            {
                break;
            }

            snapshot = SimulateCompletion(snapshot, moves.Select(move => (move.ShardId, move.SourceId, move.TargetId)));
        }

        return snapshot;
    }

    private static IEnumerable<(ulong ShardId, ulong SourceId, ulong TargetId)> FindRunningMoves(
        PlacementSnapshot snapshot)
    {
        foreach (var shard in snapshot.MovingShards.Select(id => snapshot.Shards[id]).Where(shard => shard.IsMoving))
        {
            // A cancelled move takes the shard away from its target again, so that target is returned as the source.
            var move = shard.Move!;
            var willBeCancelled = ObsoleteMoves.FindReason(snapshot, shard) is not null;
            yield return willBeCancelled ? (shard.Id, move.TargetId, 0UL) : (shard.Id, move.SourceId, move.TargetId);
        }
    }

    // After a replication factor is lowered, the surplus replicas are removed only after a scrub. The forecast assumes
    // that this scrub has run and has found no new difference.
    private static PlacementSnapshot AssumeCleanScrubs(PlacementSnapshot snapshot) => snapshot with
    {
        Shards = snapshot.Shards.SetItems(snapshot.MisreplicatedShards.Select(id => snapshot.Shards[id])
            .Where(shard => SurplusRule.NeedsScrub(snapshot, shard))
            .Select(shard => KeyValuePair.Create(shard.Id, shard with
            {
                Scrub = new ScrubRecord
                {
                    ComparedIds = shard.Replicas,
                    // The highest revision makes this scrub new enough for every removal.
                    ComparedRevision = long.MaxValue,
                    ComparedUnixMs = snapshot.ClockUnixMs,
                    Differences = shard.Scrub?.Differences,
                },
            }))),
    };

    private static PlacementSnapshot SimulateCompletion(PlacementSnapshot snapshot, IEnumerable<(ulong ShardId, ulong SourceId, ulong TargetId)> moves)
    {
        var (shards, workers, misreplicated) = (snapshot.Shards.ToBuilder(), snapshot.Workers.ToBuilder(), snapshot.MisreplicatedShards.ToBuilder());
        foreach (var (id, sourceId, targetId) in moves)
        {
            var bytes = ReplicaSize.GetReportedBytes(snapshot, shards[id]);
            var shard = SimulateCompletion(shards[id], sourceId, targetId).WithProof(snapshot, targetId);
            shards[id] = shard;
            if (shard.Replicas.Length == shard.ReplicationFactor)
            {
                misreplicated.Remove(id);
            }
            else
            {
                misreplicated.Add(id);
            }

            foreach (var worker in new[] { sourceId, targetId }.Select(workerId => workers.GetValueOrDefault(workerId)).OfType<Worker>())
            {
                workers[worker.Id] = RunningReplicas.WithoutStoppedShard(worker, id) with
                {
                    Shards = worker.Id == targetId ? worker.Shards.Add(id) : worker.Shards.Remove(id),
                    Load = GetLoadAfterAdding(worker, worker.Id == targetId ? bytes : -bytes),
                    MovingShards = worker.MovingShards.Remove(id),
                };
            }
        }

        return snapshot with
        {
            Shards = shards.ToImmutable(),
            Workers = workers.ToImmutable(),
            MisreplicatedShards = misreplicated.ToImmutable(),
            MovingShards = [],
        };
    }

    // Disk usage is in thousandths of a percent, so 100,000 is a full disk. Negative bytes free space.
    private static WorkerLoad GetLoadAfterAdding(Worker worker, long bytes) => worker.Resources.DiskBytes <= 0
        ? worker.Load
        : worker.Load with
        {
            DiskMilliPercent = (int)Int128.Clamp(worker.Load.DiskMilliPercent + ((Int128)bytes * 100_000 / worker.Resources.DiskBytes), 0, 100_000),
        };

    // The source is 0 if the move only adds a replica, and the target is 0 if it only removes one.
    private static Shard SimulateCompletion(Shard shard, ulong sourceId, ulong targetId)
    {
        var replicas = shard.Replicas.Remove(sourceId);
        if (targetId != 0 && !replicas.Contains(targetId))
        {
            replicas = replicas.Add(targetId);
        }

        var wasSourceMember = shard.IsHost(sourceId) && sourceId != shard.JoiningWorkerId;
        return shard with
        {
            Replicas = replicas,
            LeaderId = shard.LeaderId == sourceId ? replicas.FirstOrDefault() : shard.LeaderId,
            LeaderViews = [],
            Move = null,
            FormerHosts = wasSourceMember
                ? shard.FormerHosts.Add(new FormerHost(sourceId, "", WasMember: true, UnixMs: 0))
                : shard.FormerHosts,
        };
    }
}
