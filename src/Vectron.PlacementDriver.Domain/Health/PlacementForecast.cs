using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>Predicts where replicas will be once all necessary moves are done. Balancing is left out: it never worsens the spread.</summary>
internal static class PlacementForecast
{
    // A plan has one move per shard, and a shard has at most seven replicas to replace.
    private const int MaxRounds = 8;

    /// <summary>
    /// The state after the moves in progress and all moves that the checkers plan. The result is approximate: use it
    /// only to count replicas.
    /// </summary>
    public static PlacementSnapshot Settle(PlacementSnapshot snapshot)
    {
        snapshot = Finish(
            snapshot,
            snapshot.MovingShards.Select(id => snapshot.Shards[id]).Where(shard => shard.IsMoving).Select(shard => (shard.Id, shard.Move!.SourceId, shard.Move.TargetId)));
        for (var round = 0; round < MaxRounds && MovePlanner.PlanFixes(snapshot) is [_, ..] moves; round++)
        {
            snapshot = Finish(snapshot, moves.Select(move => (move.ShardId, move.SourceId, move.TargetId)));
        }

        return snapshot;
    }

    private static PlacementSnapshot Finish(PlacementSnapshot snapshot, IEnumerable<(ulong ShardId, ulong SourceId, ulong TargetId)> moves)
    {
        var (shards, workers, misreplicated) = (snapshot.Shards.ToBuilder(), snapshot.Workers.ToBuilder(), snapshot.MisreplicatedShards.ToBuilder());
        foreach (var (id, sourceId, targetId) in moves)
        {
            var bytes = ReplicaSize.Of(snapshot, shards[id]).ReportedBytes;
            var shard = shards[id] = Finish(shards[id], sourceId, targetId);
            _ = shard.Replicas.Length == shard.ReplicationFactor ? misreplicated.Remove(id) : misreplicated.Add(id);
            foreach (var worker in new[] { sourceId, targetId }.Select(workerId => workers.GetValueOrDefault(workerId)).OfType<Worker>())
            {
                workers[worker.Id] = worker with
                {
                    Shards = worker.Id == targetId ? worker.Shards.Add(id) : worker.Shards.Remove(id),
                    Load = LoadAfterAdding(worker, worker.Id == targetId ? bytes : -bytes),
                    MovingShards = worker.MovingShards.Remove(id),
                    StoppedShards = worker.StoppedShards.RemoveAll(stopped => stopped.ShardId == id),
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

    private static WorkerLoad LoadAfterAdding(Worker worker, long bytes) => worker.Resources.DiskBytes <= 0
        ? worker.Load
        : worker.Load with
        {
            DiskMilliPercent = (int)Int128.Clamp(worker.Load.DiskMilliPercent + ((Int128)bytes * 100_000 / worker.Resources.DiskBytes), 0, 100_000),
        };

    private static Shard Finish(Shard shard, ulong sourceId, ulong targetId)
    {
        var replicas = shard.Replicas.Remove(sourceId);
        replicas = targetId == 0 || replicas.Contains(targetId) ? replicas : replicas.Add(targetId);
        var moved = shard with
        {
            Replicas = replicas,
            LeaderId = shard.LeaderId == sourceId ? replicas.FirstOrDefault() : shard.LeaderId,
            LeaderViews = [],
            Move = null,
            FormerHosts = sourceId == 0 ? shard.FormerHosts : shard.FormerHosts.Add(new FormerHost(sourceId, "", WasMember: true, UnixMs: 0)),
        };
        return moved.WithCopy(targetId, isComplete: true);
    }
}
