using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Server.Rpc.Workers;

/// <summary>
/// Computes the <c>state</c> field of a worker in the API. The field combines health, draining and maintenance in one
/// value, and is retained for compatibility with existing clients.
/// </summary>
internal static class WorkerStateName
{
    /// <summary>
    /// Returns the first state that applies: retired, down, in maintenance, draining, joining or ready.
    /// </summary>
    public static string Of(Worker worker) => worker switch
    {
        { IsRetired: true } => StatusWords.StateRetired,
        { IsDown: true } => StatusWords.StateDown,
        { IsInMaintenance: true } => StatusWords.StateInMaintenance,
        { IsDraining: true } => StatusWords.StateDraining,
        { State: WorkerState.Joining } => StatusWords.StateJoining,
        _ => StatusWords.StateReady,
    };
}
