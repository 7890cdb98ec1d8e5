using Grpc.Core;

namespace Vectron.PlacementDriver.WorkerCheck.Lab;

/// <summary>A call that was sent to a shard, and may still wait there.</summary>
/// <param name="Kind">What it is, such as "a delete".</param>
/// <param name="Outcome">Completes when the call has ended.</param>
internal sealed record HeldCall(string Kind, Task<Status> Outcome)
{
    /// <summary>The call's status, or null while it waits.</summary>
    public StatusCode? Code => Outcome.IsCompletedSuccessfully ? Outcome.Result.StatusCode : null;
}
