using System.Collections.Immutable;
using System.Globalization;

namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>The data that a worker keeps across restarts.</summary>
internal sealed class WorkerDisk
{
    /// <summary>
    /// The replica directories, keyed by shard id. Each value lists the initial members of the shard's Raft group, as a
    /// map from worker id to Raft address. The map is empty if this replica joined the group later.
    /// </summary>
    public SortedDictionary<ulong, ImmutableSortedDictionary<ulong, string>> Directories { get; } = [];

    /// <summary>The node id under which each shard last started. It outlasts the shard's directory.</summary>
    public Dictionary<ulong, ulong> NodeIdsByShardId { get; } = [];

    /// <summary>The replicas that began as learners, and so must always start as such.</summary>
    public HashSet<(ulong ShardId, ulong NodeId)> LearnerMarks { get; } = [];

    /// <summary>The replicas that a list has had among the members, so that their marks are final.</summary>
    public HashSet<(ulong ShardId, ulong NodeId)> SettledReplicas { get; } = [];

    /// <summary>The id of the worker that wrote to this disk; 0 while the disk is empty.</summary>
    public ulong OwnerId { get; set; }

    /// <summary>The space that other files take, in vectors.</summary>
    public int OtherData { get; set; }

    /// <summary>The number of times the disk was lost and replaced.</summary>
    public int ReplacementCount { get; private set; }

    /// <summary>The disk's id, which changes each time the disk is replaced.</summary>
    public string Incarnation => ReplacementCount.ToString("x32", CultureInfo.InvariantCulture);

    /// <summary>Replaces a lost disk with an empty one.</summary>
    public void Replace()
    {
        Directories.Clear();
        NodeIdsByShardId.Clear();
        LearnerMarks.Clear();
        SettledReplicas.Clear();
        OwnerId = 0;
        OtherData = 0;
        ReplacementCount++;
    }
}
