using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.State;

/// <summary>
/// The state that placement decisions read: either a published snapshot or a draft. This interface lets commands,
/// plans and explanations share the same rules.
/// </summary>
public interface IPlacementState
{
    /// <summary>The cluster's clock, Unix milliseconds.</summary>
    long ClockUnixMs { get; }

    /// <summary>
    /// The feature level that all driver nodes support. Each new feature requires a minimum level; see
    /// <see cref="FeatureLevels"/>.
    /// </summary>
    int FeatureLevel { get; }

    /// <summary>Settings that decisions depend on.</summary>
    ClusterSettings Settings { get; }

    /// <summary>The freeze; null unless the cluster is frozen.</summary>
    ClusterFreeze? Freeze { get; }

    /// <summary>The recent events. From feature level 13 on, no decision reads them.</summary>
    HistoryLedger History { get; }

    /// <summary>All workers, in order of their ids.</summary>
    IEnumerable<Worker> AllWorkers { get; }

    /// <summary>Ids of the shards with a move in progress, ascending.</summary>
    ImmutableSortedSet<ulong> MovingShards { get; }

    /// <summary>Ids of the active shards whose replica count differs from their factor, ascending.</summary>
    ImmutableSortedSet<ulong> MisreplicatedShards { get; }

    /// <summary>The kinds of scheduling that are paused.</summary>
    ImmutableArray<SchedulingPause> Pauses { get; }

    /// <summary>The number of shards, including those that form or retire.</summary>
    int ShardCount { get; }

    /// <summary>Splits and merges in progress, by id.</summary>
    ImmutableSortedDictionary<ulong, ShardReshape> Reshapes { get; }

    /// <summary>A worker by id; null when there is none.</summary>
    Worker? FindWorker(ulong id);

    /// <summary>The Raft address of a worker, even of one that is no longer listed; null for an unknown id.</summary>
    string? FindRaftAddress(ulong workerId);

    /// <summary>An upper bound for the size of a search-only worker's assignment list, in bytes.</summary>
    long GetSearchOnlyListBytes();

    /// <summary>The size of a worker's assignment list in bytes, unless the worker is search-only.</summary>
    long GetListBytes(ulong workerId);

    /// <summary>A shard by id; null when there is none.</summary>
    Shard? FindShard(ulong id);

    /// <summary>A collection by name; null when there is none.</summary>
    Collection? FindCollection(string name);
}
