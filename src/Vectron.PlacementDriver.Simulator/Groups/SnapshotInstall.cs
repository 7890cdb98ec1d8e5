using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>A snapshot that a replica has received and is installing.</summary>
/// <param name="Index">The Raft index of the last entry in the snapshot.</param>
/// <param name="Gaps">The writes that the sender lacked.</param>
/// <param name="StaleIndex">The sender's applied index if it was stale; otherwise null.</param>
/// <param name="EndsAt">When the install will be finished.</param>
internal sealed record SnapshotInstall(
    ulong Index, ImmutableArray<WriteRange> Gaps, StaleIndex? StaleIndex, DateTimeOffset EndsAt)
{
    // During an install, dragonboat drops new entries once TaskQueueTargetLength (64) tasks wait to be applied. At a
    // moderate write rate, each task is one entry.
    private const ulong MaxQueuedEntries = 64;

    /// <summary>The Raft index of the last entry that the replica accepts before the install ends.</summary>
    public ulong LastAcceptedIndex => Index + MaxQueuedEntries;
}
