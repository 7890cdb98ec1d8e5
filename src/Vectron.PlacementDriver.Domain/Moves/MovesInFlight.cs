using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>Counts the moves in progress by worker, leader and zone. Not thread-safe.</summary>
public sealed class MovesInFlight
{
    private readonly IPlacementState state;
    private readonly SortedDictionary<ulong, WorkerCounts> countsByWorker = [];
    private readonly SortedDictionary<ulong, int> movesByLeader = [];
    private readonly SortedDictionary<WorkerLocation, int> movesByTargetZone = new(LocationComparer.ByZone);

    private MovesInFlight(IPlacementState state) => this.state = state;

    /// <summary>The number of moves in progress.</summary>
    public int Total { get; private set; }

    /// <summary>Counts the moves in progress in a state.</summary>
    public static MovesInFlight Of(IPlacementState state)
    {
        var moves = new MovesInFlight(state);
        foreach (var id in state.MovingShards)
        {
            if (state.FindShard(id) is { Move: { } move } shard)
            {
                moves.AddToCounts(
                    shard,
                    move.SourceId,
                    move.TargetId,
                    isLeaving: shard.IsHost(move.SourceId),
                    isArriving: move.TargetId != 0 && !shard.IsHost(move.TargetId));
            }
        }

        return moves;
    }

    /// <summary>The number of moves to or from a worker. Moves away from an unhealthy worker do not count.</summary>
    public int CountForWorker(ulong workerId) => countsByWorker.GetValueOrDefault(workerId).Moves;

    /// <summary>The number of replicas that will move to a worker but are not in its assignment list yet.</summary>
    public int CountArrivingReplicas(ulong workerId) => countsByWorker.GetValueOrDefault(workerId).Arriving;

    /// <summary>The number of moving shards whose leader is the given worker.</summary>
    public int CountForLeader(ulong workerId) => movesByLeader.GetValueOrDefault(workerId);

    /// <summary>The number of moves into a zone.</summary>
    public int CountIntoZone(WorkerLocation location) => movesByTargetZone.GetValueOrDefault(location);

    /// <summary>
    /// The number of replicas that a worker will hold once all moves are complete. This is the length of its assignment
    /// list, minus retiring and leaving replicas, plus arriving replicas.
    /// </summary>
    public int GetProjectedReplicaCount(Worker worker)
    {
        var counts = countsByWorker.GetValueOrDefault(worker.Id);
        return worker.Shards.Count - worker.RetiringShards.Count - counts.Leaving + counts.Arriving;
    }

    /// <summary>The size of all replicas that are being moved to a worker.</summary>
    internal ReplicaSize GetIncomingSize(ulong workerId) => countsByWorker.GetValueOrDefault(workerId).IncomingSize;

    /// <summary>Finds a move limit that has been reached. Limits that depend on the target are not checked.</summary>
    /// <returns>The limit that is reached; null if there is none.</returns>
    internal CodedMessage? FindReachedLimit(ClusterSettings settings, ulong leaderId, ulong sourceId) =>
        Total >= settings.MaxMoves
            ? MessageCode.TooManyMoves.With(settings.MaxMoves)
            : leaderId != 0 && CountForLeader(leaderId) >= settings.MaxMovesPerLeader
                ? MessageCode.TooManyMovesOfLeader.With(leaderId, settings.MaxMovesPerLeader)
                : sourceId != 0 && CountForWorker(sourceId) >= settings.MaxMovesPerWorker
                    ? MessageCode.TooManyMovesOfWorker.With(sourceId, settings.MaxMovesPerWorker)
                    : null;

    /// <summary>Counts a move that is about to begin.</summary>
    internal void Add(Shard shard, ulong sourceId, ulong targetId) =>
        AddToCounts(shard, sourceId, targetId, isLeaving: sourceId != 0, isArriving: targetId != 0);

    private void AddToCounts(Shard shard, ulong sourceId, ulong targetId, bool isLeaving, bool isArriving)
    {
        Total++;
        movesByLeader[shard.LeaderId] = CountForLeader(shard.LeaderId) + 1;
        if (state.FindWorker(sourceId) is { } source)
        {
            var counts = countsByWorker.GetValueOrDefault(sourceId);
            // A move away from an unhealthy worker puts no load on that worker, so it is not added to Moves.
            countsByWorker[sourceId] = counts with
            {
                Moves = counts.Moves + (source.Healthy ? 1 : 0),
                Leaving = counts.Leaving + (isLeaving ? 1 : 0),
            };
        }

        if (state.FindWorker(targetId) is { } target)
        {
            var counts = countsByWorker.GetValueOrDefault(targetId);
            countsByWorker[targetId] = counts with
            {
                Moves = counts.Moves + 1,
                Arriving = counts.Arriving + (isArriving ? 1 : 0),
                IncomingSize = target.Resources.DiskBytes > 0 ? counts.IncomingSize.Add(ReplicaSize.Of(state, shard)) : default,
            };
            movesByTargetZone[target.Location] = CountIntoZone(target.Location) + 1;
        }
    }

    private readonly record struct WorkerCounts(int Moves, int Leaving, int Arriving, ReplicaSize IncomingSize);
}
