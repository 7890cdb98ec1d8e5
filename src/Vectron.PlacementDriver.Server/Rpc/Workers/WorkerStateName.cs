using Vectron.PlacementDriver.Domain.Workers;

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
        { IsRetired: true } => "retired",
        { IsDown: true } => "down",
        { IsInMaintenance: true } => "in maintenance",
        { IsDraining: true } => "draining",
        { State: WorkerState.Joining } => "joining",
        _ => "ready",
    };
}
