namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>Two replicas reported different numbers of vectors at the same log index, so their copies differ.</summary>
/// <param name="WorkerId">The worker with the fewest vectors.</param>
/// <param name="Vectors">Its count.</param>
/// <param name="HolderId">The worker with the most vectors.</param>
/// <param name="HolderVectors">Its count.</param>
public sealed record CountDifference(ulong WorkerId, long Vectors, ulong HolderId, long HolderVectors)
{
    /// <summary>The revision at which it was recorded. A scrub that began earlier has not looked for it.</summary>
    public long Revision { get; init; }

    /// <summary>Whether it is about a worker's copy.</summary>
    public bool Concerns(ulong workerId) => workerId == WorkerId || workerId == HolderId;
}
