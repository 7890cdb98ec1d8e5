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
    private readonly SortedDictionary<ulong, Counts> byWorker = [];
    private readonly SortedDictionary<ulong, int> byLeader = [];
    private readonly SortedDictionary<WorkerLocation, int> intoZone = new(LocationOrder.ByZone);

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
                moves.Count(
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
    public int CountForWorker(ulong workerId) => byWorker.GetValueOrDefault(workerId).Moves;

    /// <summary>The number of replicas that will move to a worker but are not in its list yet.</summary>
    public int ArrivingAt(ulong workerId) => byWorker.GetValueOrDefault(workerId).Arriving;

    /// <summary>Moves of shards that a worker leads.</summary>
    public int CountForLeader(ulong workerId) => byLeader.GetValueOrDefault(workerId);

    /// <summary>Moves into a zone.</summary>
    public int CountIntoZone(WorkerLocation location) => intoZone.GetValueOrDefault(location);

    /// <summary>
    /// The number of replicas that a worker will hold once all moves are complete. It counts the worker's list, minus
    /// retiring and leaving replicas, plus arriving ones.
    /// </summary>
    public int ReplicasOf(Worker worker)
    {
        var counts = byWorker.GetValueOrDefault(worker.Id);
        return worker.Shards.Count - worker.RetiringShards.Count - counts.Leaving + counts.Arriving;
    }

    /// <summary>The size of all replicas that are being moved to a worker.</summary>
    internal ReplicaSize IncomingAt(ulong workerId) => byWorker.GetValueOrDefault(workerId).Incoming;

    /// <summary>Finds a move limit that has been reached. Limits that depend on the target are not checked.</summary>
    /// <returns>The limit that is reached; null if there is none.</returns>
    internal CodedMessage? FindLimit(ClusterSettings settings, ulong leaderId, ulong sourceId) =>
        Total >= settings.MaxMoves
            ? MessageCode.TooManyMoves.With(settings.MaxMoves)
            : leaderId != 0 && CountForLeader(leaderId) >= settings.MaxMovesPerLeader
                ? MessageCode.TooManyMovesOfLeader.With(leaderId, settings.MaxMovesPerLeader)
                : sourceId != 0 && CountForWorker(sourceId) >= settings.MaxMovesPerWorker
                    ? MessageCode.TooManyMovesOfWorker.With(sourceId, settings.MaxMovesPerWorker)
                    : null;

    /// <summary>Counts a move that is about to begin.</summary>
    internal void Add(Shard shard, ulong sourceId, ulong targetId) =>
        Count(shard, sourceId, targetId, isLeaving: sourceId != 0, isArriving: targetId != 0);

    private void Count(Shard shard, ulong sourceId, ulong targetId, bool isLeaving, bool isArriving)
    {
        Total++;
        byLeader[shard.LeaderId] = CountForLeader(shard.LeaderId) + 1;
        if (state.FindWorker(sourceId) is { } source)
        {
            var counts = byWorker.GetValueOrDefault(sourceId);
            // Replicas that leave a dead worker put no load on it.
            byWorker[sourceId] = counts with
            {
                Moves = counts.Moves + (source.Healthy ? 1 : 0),
                Leaving = counts.Leaving + (isLeaving ? 1 : 0),
            };
        }

        if (state.FindWorker(targetId) is { } target)
        {
            var counts = byWorker.GetValueOrDefault(targetId);
            byWorker[targetId] = counts with
            {
                Moves = counts.Moves + 1,
                Arriving = counts.Arriving + (isArriving ? 1 : 0),
                Incoming = target.Resources.DiskBytes > 0 ? counts.Incoming.Plus(ReplicaSize.Of(state, shard)) : default,
            };
            intoZone[target.Location] = CountIntoZone(target.Location) + 1;
        }
    }

    private readonly record struct Counts(int Moves, int Leaving, int Arriving, ReplicaSize Incoming);
}
