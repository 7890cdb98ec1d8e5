using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>Finds out which limits on concurrent moves hold up the moves that have not started.</summary>
internal sealed class MoveBottleneck(PlacementSnapshot snapshot)
{
    // Raising a setting helps little unless it holds up this share of the moves.
    private const int MinHeldUpPercent = 25;

    private readonly MovesInFlight running = MovesInFlight.Of(snapshot);
    private readonly SortedDictionary<ulong, int> waitingByLeader = [];
    private readonly SortedDictionary<ulong, int> waitingBySource = [];

    /// <summary>The number of moves that have not started.</summary>
    public int WaitingCount { get; private set; }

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
    public int CountWaves() => Math.Max(
        CountWaves(waitingByLeader, running.CountForLeader, snapshot.Settings.MaxMovesPerLeader),
        CountWaves(waitingBySource, running.CountForWorker, snapshot.Settings.MaxMovesPerWorker));

    /// <summary>Returns each setting whose slots are used up, as NAME=VALUE.</summary>
    public IEnumerable<string> FindExhaustedSettings()
    {
        if (WaitingCount == 0)
        {
            yield break;
        }

        var settings = snapshot.Settings;
        if (running.UsedSlots >= settings.MaxMoves)
        {
            yield return InvariantText.Of($"max_moves={settings.MaxMoves}");
        }

        if (AreManyWaitingFor(waitingByLeader, id => running.CountSlotsOfLeader(id) >= settings.MaxMovesPerLeader))
        {
            yield return InvariantText.Of($"max_moves_per_leader={settings.MaxMovesPerLeader}");
        }

        if (AreManyWaitingFor(waitingBySource, IsWorkerFull) || AreMostTargets(target => IsWorkerFull(target.Id)))
        {
            yield return InvariantText.Of($"max_moves_per_worker={settings.MaxMovesPerWorker}");
        }

        if (AreMostTargets(target => running.CountIntoZone(target.Location) >= settings.MaxMovesPerZone))
        {
            yield return InvariantText.Of($"max_moves_per_zone={settings.MaxMovesPerZone}");
        }
    }

    // More moves can run than the setting says, because slow repairs get extra slots, and the route grace needs none.
    private static int CountWaves(SortedDictionary<ulong, int> waiting, Func<ulong, int> countRunning, int setting) =>
        waiting.Select(entry => entry.Value / Math.Max(setting, countRunning(entry.Key))).DefaultIfEmpty(0).Max();

    private bool IsWorkerFull(ulong id) => running.CountSlotsOfWorker(id) >= snapshot.Settings.MaxMovesPerWorker;

    private bool AreManyWaitingFor(SortedDictionary<ulong, int> waitingByWorker, Func<ulong, bool> isFull)
    {
        var heldUpCount = waitingByWorker.Where(entry => isFull(entry.Key)).Sum(entry => (long)entry.Value);
        return heldUpCount * 100 >= (long)WaitingCount * MinHeldUpPercent;
    }

    // The waiting moves have no targets yet, so the targets of the moves in progress stand in for them.
    private bool AreMostTargets(Func<Worker, bool> isFull)
    {
        var targets = snapshot.MovingShards
            .Select(id => snapshot.FindWorker(snapshot.Shards[id].Move!.TargetId))
            .OfType<Worker>()
            .DistinctBy(target => target.Id)
            .ToArray();
        return targets.Count(isFull) > targets.Length / 2;
    }
}
