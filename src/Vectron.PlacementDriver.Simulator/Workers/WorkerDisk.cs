using System.Collections.Immutable;
using System.Globalization;

namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>The state of a worker that survives a restart.</summary>
internal sealed class WorkerDisk
{
    /// <summary>
    /// One directory per shard. The value holds the group's initial members, and is empty if the replica joined later.
    /// </summary>
    public SortedDictionary<ulong, ImmutableSortedDictionary<ulong, string>> Directories { get; } = [];

    /// <summary>The id of the worker that wrote to this disk; 0 while the disk is empty.</summary>
    public ulong OwnerId { get; set; }

    /// <summary>The number of times the disk was lost and replaced.</summary>
    public int Replaced { get; private set; }

    /// <summary>The disk's id, which changes each time the disk is replaced.</summary>
    public string Incarnation => Replaced.ToString("x32", CultureInfo.InvariantCulture);

    /// <summary>Replaces a lost disk with an empty one.</summary>
    public void Replace()
    {
        Directories.Clear();
        OwnerId = 0;
        Replaced++;
    }
}
