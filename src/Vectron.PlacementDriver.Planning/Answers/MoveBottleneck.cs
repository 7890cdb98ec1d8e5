using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>Finds out which limits on concurrent moves hold up the remaining moves.</summary>
internal sealed class MoveBottleneck(PlacementSnapshot snapshot)
{
    // Raising a setting helps little unless it holds up this share of the moves.
    private const int MinHeldUpPercent = 25;

    private readonly MovesInFlight running = MovesInFlight.Of(snapshot);
    private readonly SortedDictionary<ulong, int> waitingByLeader = [];
    private readonly SortedDictionary<ulong, int> waitingBySource = [];

    /// <summary>The number of moves that have not started.</summary>
    public int WaitingCount { get; private set; }

    private IMoveSlots Slots => running.Slots;

    public void AddWaitingMove(Shard shard, ulong sourceId)
    {
        WaitingCount++;
        waitingByLeader[shard.LeaderId] = waitingByLeader.GetValueOrDefault(shard.LeaderId) + 1;

        // A move takes a slot of its source only if that worker is healthy.
        if (snapshot.FindWorker(sourceId) is { Healthy: true })
        {
            waitingBySource[sourceId] = waitingBySource.GetValueOrDefault(sourceId) + 1;
        }
    }

    /// <summary>How many waves of moves the busiest leader or source needs, after the moves in progress.</summary>
    public int CountWaves() => new[]
    {
        CountWaves(waitingByLeader, running.CountForLeader, snapshot.Settings.MaxMovesPerLeader),
        CountWaves(waitingBySource, running.CountForWorker, snapshot.Settings.MaxMovesPerWorker),
        CountWavesOfQueuedRepairs(),
    }.Max();

    /// <summary>Returns each setting whose slots are used up, as NAME=VALUE.</summary>
    public IEnumerable<string> FindExhaustedSettings()
    {
        var settings = snapshot.Settings;
        var obstacles = snapshot.MovingShards.Select(id => snapshot.Shards[id])
            .Where(shard => shard.Move!.Phase == MovePhase.Starting)
            .Select(shard => MoveObstacle.Find(snapshot, shard)?.Code)
            .ToArray();
        if (WaitingCount > 0 && Slots.UsedCount >= settings.MaxMoves)
        {
            yield return InvariantText.Of($"max_moves={settings.MaxMoves}");
        }

        if (AreManyWaitingFor(waitingByLeader, Slots.IsHeldByLeaderLimit) || HoldsManyUp(MessageCode.TooManyNewVoters))
        {
            yield return InvariantText.Of($"max_moves_per_leader={settings.MaxMovesPerLeader}");
        }

        if (AreManyWaitingFor(waitingByLeader, id => Slots.CountRoomOfLeader(id) <= 0 && IsWorkerFull(id))
            || AreManyWaitingFor(waitingBySource, IsWorkerFull)
            || AreMostTargets(target => IsWorkerFull(target.Id))
            || HoldsManyUp(MessageCode.TooManyCopiesOfWorker))
        {
            yield return InvariantText.Of($"max_moves_per_worker={settings.MaxMovesPerWorker}");
        }

        if (AreMostTargets(target => Slots.CountRoomInZone(target.Location) <= 0)
            || HoldsManyUp(MessageCode.TooManyCopiesIntoZone))
        {
            yield return InvariantText.Of($"max_moves_per_zone={settings.MaxMovesPerZone}");
        }

        // A move that has started may wait for a limit too.
        bool HoldsManyUp(MessageCode limit) =>
            IsLargeShare(obstacles.Count(code => code == limit), WaitingCount + obstacles.Length);
    }

    private static bool IsLargeShare(long count, long total) => count > 0 && count * 100 >= total * MinHeldUpPercent;

    // More moves can run than the setting says, because a move needs a slot only for a part of its time.
    private static int CountWaves(SortedDictionary<ulong, int> waiting, Func<ulong, int> countRunning, int setting) =>
        waiting.Select(entry => entry.Value / Math.Max(setting, countRunning(entry.Key))).DefaultIfEmpty(0).Max();

    // A repair that has begun waits for a slot of its leader before it removes the dead replica.
    private int CountWavesOfQueuedRepairs() => snapshot.MovingShards.Select(id => snapshot.Shards[id])
        .Where(shard => shard.Move is { RemovesFirst: true, HasTarget: true, Phase: MovePhase.RemovalDue })
        .CountBy(shard => shard.LeaderId)
        .Select(queued => ((2 * queued.Value / snapshot.Settings.MaxMovesPerWorker) + 1) / 2)
        .DefaultIfEmpty(0)
        .Max();

    private bool IsWorkerFull(ulong id) => Slots.CountRoomOfWorker(id) <= 0 && !Slots.IsHeldByLeaderLimit(id);

    private bool AreManyWaitingFor(SortedDictionary<ulong, int> waitingByWorker, Func<ulong, bool> isFull)
    {
        var heldUpCount = waitingByWorker.Where(entry => isFull(entry.Key)).Sum(entry => (long)entry.Value);
        return IsLargeShare(heldUpCount, WaitingCount);
    }

    // The waiting moves have no targets yet, so the targets of the moves in progress stand in for them.
    private bool AreMostTargets(Func<Worker, bool> isFull)
    {
        var targets = snapshot.MovingShards
            .Select(id => snapshot.FindWorker(snapshot.Shards[id].Move!.TargetId))
            .OfType<Worker>()
            .DistinctBy(target => target.Id)
            .ToArray();
        return WaitingCount > 0 && targets.Count(isFull) > targets.Length / 2;
    }
}
