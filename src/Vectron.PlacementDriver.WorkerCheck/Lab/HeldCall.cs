using Grpc.Core;

namespace Vectron.PlacementDriver.WorkerCheck.Lab;

/// <summary>A call that was sent to a shard, and may still wait there.</summary>
internal sealed class HeldCall
{
    private readonly Task end;
    private StatusCode code;

    public HeldCall(string kind, Task<Status> outcome)
    {
        Kind = kind;
        end = WaitForEndAsync(outcome);
    }

    /// <summary>What the call is, such as "a delete".</summary>
    public string Kind { get; }

    /// <summary>The call's status, or null while it waits.</summary>
    public StatusCode? Code => end.IsCompletedSuccessfully ? code : null;

    private async Task WaitForEndAsync(Task<Status> outcome) => code = (await outcome).StatusCode;
}
