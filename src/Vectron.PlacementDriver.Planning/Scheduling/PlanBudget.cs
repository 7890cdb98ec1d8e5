namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>
/// Bounds the work of a forecast, which is a plan without limits on concurrent moves. Work is counted in steps and not
/// in time, so that a state always gives the same plan.
/// </summary>
internal sealed class PlanBudget(CancellationToken cancellationToken)
{
    private const int MaxSteps = 80_000;
    private const int StepsPerMove = 20;

    private long steps;

    /// <summary>Whether a forecast must stop, although more moves may be needed.</summary>
    public bool IsExhausted => steps >= MaxSteps;

    /// <summary>Counts a look at one shard or one worker.</summary>
    /// <exception cref="OperationCanceledException">The plan is no longer wanted.</exception>
    public void CountStep()
    {
        cancellationToken.ThrowIfCancellationRequested();
        steps++;
    }

    /// <summary>Counts a planned move.</summary>
    public void CountMove() => steps += StepsPerMove;
}
