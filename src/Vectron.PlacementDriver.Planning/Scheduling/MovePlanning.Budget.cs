using Vectron.PlacementDriver.StateMachine.Moves;

namespace Vectron.PlacementDriver.Planning.Scheduling;

// Decides when planning stops, and so bounds the work of one plan. When the budget is used up, a forecast stops, while
// an ordinary plan goes on with a sample.
internal sealed partial class MovePlanning
{
    // Once this many moves have found their targets busy, planning leaves the remaining shards to a later plan.
    private const int MaxBusyTargets = 1_000;

    private int busyTargetCount;

    /// <summary>Counts the work of planning.</summary>
    public PlanBudget Budget { get; }

    /// <summary>Whether this is a forecast that only has to find out if any move is due.</summary>
    public bool StopsAtFirstMove { get; init; }

    /// <summary>Whether this is a forecast that stopped early, so that more moves may be needed.</summary>
    public bool IsPartial => IsForecast && (Budget.IsExhausted || (StopsAtFirstMove && Moves.Count > 0));

    /// <summary>
    /// Whether all planning must stop: it has done enough work, or not even a repair may start. Repairs have the
    /// highest limit on concurrent moves.
    /// </summary>
    public bool MustStopPlanning => IsPartial || AreTooManyTargetsBusy || IsClusterLimitReached(MoveKind.Repair);

    /// <summary>Whether balancing must stop: a forecast has done enough work, or no optional move may start.</summary>
    public bool MustStopBalancing => IsPartial || IsHalfOfClusterLimitReached;

    private bool AreTooManyTargetsBusy => !IsForecast && busyTargetCount >= MaxBusyTargets;

    /// <summary>Whether to spend work on finding a move for the given shard id or worker id.</summary>
    public bool ShouldTry(ulong id)
    {
        if (!Budget.IsExhausted)
        {
            return true;
        }

        // Try only a sample of the ids. The sample changes with the clock, so later plans try the other ids.
        const int SamplingRatio = 64;
        var clockSeconds = (ulong)(Snapshot.ClockUnixMs / 1000);
        return (id + clockSeconds) % SamplingRatio == 0;
    }

    private void RecordBusyTarget() => busyTargetCount++;
}
