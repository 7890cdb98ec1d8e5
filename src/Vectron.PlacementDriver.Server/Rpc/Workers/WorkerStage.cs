using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Server.Rpc.Workers;

/// <summary>
/// The <c>state</c> field of a worker in the API. The field mixes health with draining and maintenance, and is kept for
/// existing clients.
/// </summary>
internal static class WorkerStage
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
