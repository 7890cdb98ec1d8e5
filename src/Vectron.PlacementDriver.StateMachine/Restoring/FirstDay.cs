namespace Vectron.PlacementDriver.StateMachine.Restoring;

/// <summary>
/// The day after a new cluster's first collection, in which two unknown workers are still a sign of a lost state. Only
/// a cluster that has never skipped ids has one, so a restored or imported cluster does not.
/// </summary>
/// <param name="SinceUnixMs">When the first collection was created.</param>
internal sealed record FirstDay(long SinceUnixMs)
{
    /// <summary>The id of an unknown worker that has reported shards; null for none.</summary>
    public ulong? RunningWorkerId { get; init; }

    /// <summary>The Raft address of an unknown worker that has announced a used disk; null for none.</summary>
    public string? UsedDiskAddress { get; init; }

    public bool Includes(long unixMs) => unixMs - SinceUnixMs < TimeSpan.MillisecondsPerDay;

    /// <summary>Whether a running worker is the second unknown one. A refused worker does not run.</summary>
    public bool IsSecondWorker(ulong workerId) =>
        UsedDiskAddress is not null || (RunningWorkerId is { } firstId && firstId != workerId);

    /// <summary>
    /// Whether a worker with a used disk is the second unknown one. One that has reported shards does not count,
    /// because it may be the same worker, after a restart.
    /// </summary>
    public bool IsSecondWorker(string raftAddress) => UsedDiskAddress is not null && UsedDiskAddress != raftAddress;
}
