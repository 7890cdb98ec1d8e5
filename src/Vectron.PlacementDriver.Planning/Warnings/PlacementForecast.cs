using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Planning.Warnings;

/// <summary>
/// Predicts where replicas will be once all necessary moves are done. Balancing moves are ignored, because they never
/// worsen the spread of replicas over zones and racks.
/// </summary>
internal static class PlacementForecast
{
    // Each planning round makes at most one move per shard, and a shard has at most seven replicas to replace. This
    // limit allows one extra round.
    private const int MaxRounds = 8;

    private const int FullDiskMilliPercent = 100_000;

    // The source of a move that only adds a replica, or the target of a move that only removes a replica.
    private const ulong NoWorker = 0;

    /// <summary>
    /// Returns the state as it will be after the running moves and all moves that the checkers plan have completed. The
    /// result is approximate: use it only to count replicas.
    /// </summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="scope">The only shards for which moves are planned; null for all.</param>
    /// <param name="cancellationToken">Stops the planning.</param>
    public static PlacementSnapshot Predict(
        PlacementSnapshot snapshot, ImmutableSortedSet<ulong>? scope, CancellationToken cancellationToken)
    {
        var predicted = CompleteMoves(snapshot, FindRunningMoves(snapshot));
        predicted = AssumeScrubsBeforeTrims(predicted);
        for (var round = 0; round < MaxRounds; round++)
        {
            var starts = MovePlanner.PlanFixes(predicted, scope, cancellationToken);
            if (starts.IsEmpty)
            {
                break;
            }

            var moves = starts.Select(start => new AssumedMove(start.ShardId, start.SourceId, start.TargetId));
            predicted = CompleteMoves(predicted, moves);
        }

        return predicted;
    }

    private static IEnumerable<AssumedMove> FindRunningMoves(PlacementSnapshot snapshot)
    {
        foreach (var shard in snapshot.MovingShards.Select(id => snapshot.Shards[id]).Where(shard => shard.IsMoving))
        {
            var move = shard.Move!;
            var willBeCancelled = ObsoleteMoves.ExplainWhyObsolete(snapshot, shard) is not null;
            if (willBeCancelled)
            {
                // Cancelling acts like a move that only removes the target's replica.
                yield return new AssumedMove(shard.Id, SourceId: move.TargetId, TargetId: NoWorker);
            }
            else
            {
                yield return new AssumedMove(shard.Id, move.SourceId, move.TargetId);
            }
        }
    }

    private static PlacementSnapshot CompleteMoves(PlacementSnapshot snapshot, IEnumerable<AssumedMove> moves)
    {
        var shards = snapshot.Shards.ToBuilder();
        var workers = snapshot.Workers.ToBuilder();
        var misreplicated = snapshot.MisreplicatedShards.ToBuilder();
        foreach (var move in moves)
        {
            var oldShard = shards[move.ShardId];
            var newShard = GetShardAfterMove(oldShard, move);

            // Assume that the target has received all vectors, so that later rounds can rely on its copy.
            newShard = newShard.WithProof(snapshot, move.TargetId);
            shards[move.ShardId] = newShard;
            if (newShard.Replicas.Length == newShard.ReplicationFactor)
            {
                misreplicated.Remove(move.ShardId);
            }
            else
            {
                misreplicated.Add(move.ShardId);
            }

            var replicaBytes = ReplicaSize.GetReportedBytes(snapshot, oldShard);
            if (workers.GetValueOrDefault(move.SourceId) is { } source)
            {
                workers[source.Id] = GetWorkerAfterMove(source, move, replicaBytes);
            }

            if (workers.GetValueOrDefault(move.TargetId) is { } target)
            {
                workers[target.Id] = GetWorkerAfterMove(target, move, replicaBytes);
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

    private static Shard GetShardAfterMove(Shard shard, AssumedMove move)
    {
        var replicas = shard.Replicas.Remove(move.SourceId);
        if (move.TargetId != NoWorker && !replicas.Contains(move.TargetId))
        {
            replicas = replicas.Add(move.TargetId);
        }

        var formerHosts = shard.FormerHosts;

        // The source can be the target of a cancelled move. If it is still joining, it is a host but not a member.
        var wasSourceMember = shard.IsHost(move.SourceId) && move.SourceId != shard.JoiningWorkerId;
        if (wasSourceMember)
        {
            // Later rounds may choose the source as a target only if it can return.
            // The address and the time are placeholders.
            formerHosts = formerHosts.Add(new FormerHost(move.SourceId, RaftAddress: "", WasMember: true, UnixMs: 0));
        }

        var leaderId = shard.LeaderId == move.SourceId ? replicas.FirstOrDefault() : shard.LeaderId;
        return shard with
        {
            Replicas = replicas,
            LeaderId = leaderId,
            LeaderViews = [],
            Move = null,
            FormerHosts = formerHosts,
        };
    }

    private static Worker GetWorkerAfterMove(Worker worker, AssumedMove move, long replicaBytes)
    {
        var isTarget = worker.Id == move.TargetId;
        var shardIds = isTarget ? worker.Shards.Add(move.ShardId) : worker.Shards.Remove(move.ShardId);
        var diskChangeBytes = isTarget ? replicaBytes : -replicaBytes;
        return RunningReplicas.WithoutStoppedShard(worker, move.ShardId) with
        {
            Shards = shardIds,
            Load = GetLoadAfterDiskChange(worker, diskChangeBytes),
            MovingShards = worker.MovingShards.Remove(move.ShardId),
        };
    }

    private static WorkerLoad GetLoadAfterDiskChange(Worker worker, long changeBytes)
    {
        var isDiskSizeKnown = worker.Resources.DiskBytes > 0;
        if (!isDiskSizeKnown)
        {
            return worker.Load;
        }

        var changeMilliPercent = (Int128)changeBytes * FullDiskMilliPercent / worker.Resources.DiskBytes;
        var usedMilliPercent = Int128.Clamp(worker.Load.DiskMilliPercent + changeMilliPercent, 0, FullDiskMilliPercent);
        return worker.Load with { DiskMilliPercent = (int)usedMilliPercent };
    }

    // After a replication factor is lowered, the surplus replicas are removed only after a scrub. The forecast assumes
    // that this scrub has run and has found no new difference.
    private static PlacementSnapshot AssumeScrubsBeforeTrims(PlacementSnapshot snapshot)
    {
        var scrubbedShardsById = snapshot.MisreplicatedShards
            .Select(id => snapshot.Shards[id])
            .Where(shard => snapshot.CopyRules.RequiresComparison(snapshot, shard))
            .Select(shard => KeyValuePair.Create(shard.Id, WithFreshScrub(shard, snapshot.ClockUnixMs)));
        return snapshot with { Shards = snapshot.Shards.SetItems(scrubbedShardsById) };
    }

    private static Shard WithFreshScrub(Shard shard, long nowUnixMs) => shard with
    {
        Scrub = new ScrubRecord
        {
            ComparedIds = shard.Replicas,
            // The highest revision makes this scrub new enough for every removal.
            ComparedRevision = long.MaxValue,
            ComparedUnixMs = nowUnixMs,
            Differences = shard.Scrub?.Differences,
        },
    };

    private readonly record struct AssumedMove(ulong ShardId, ulong SourceId, ulong TargetId);
}
