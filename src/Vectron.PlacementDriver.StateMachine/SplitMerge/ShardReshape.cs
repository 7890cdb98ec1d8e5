using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.SplitMerge;

/// <summary>
/// A split or merge in progress. It is stored in the replicated state, so it continues when the driver's leader
/// changes. A shard can take part in only one split or merge at a time, and cannot move during that time.
/// </summary>
public sealed record ShardReshape
{
    /// <summary>
    /// The id of the first origin. This id is unique, because a shard is part of at most one split or merge.
    /// </summary>
    public required ulong Id { get; init; }

    /// <summary>Split or merge.</summary>
    public required ReshapeKind Kind { get; init; }

    /// <summary>The current phase.</summary>
    public required ReshapePhase Phase { get; init; }

    /// <summary>The collection that the origins and successors belong to.</summary>
    public required string Collection { get; init; }

    /// <summary>The shards that serve until the end of the split or merge, in order of their key ranges.</summary>
    public required ImmutableArray<ulong> Origins { get; init; }

    /// <summary>
    /// The shards that serve afterwards, in order of their key ranges. Together they cover the same keys as the
    /// origins.
    /// </summary>
    public required ImmutableArray<ulong> Successors { get; init; }

    /// <summary>Why the split or merge was started, for operators.</summary>
    public required CodedMessage Reason { get; init; }

    /// <summary>When the split or merge began, by the cluster clock.</summary>
    public required long StartedUnixMs { get; init; }

    /// <summary>When the current phase began, by the cluster clock.</summary>
    public required long PhaseSinceUnixMs { get; init; }

    /// <summary>
    /// The deadline of the current phase, by the cluster clock. The split or merge is aborted if it misses this
    /// deadline.
    /// </summary>
    public required long DeadlineUnixMs { get; init; }

    /// <summary>The successors that have finished the current phase, in the order of their leaders' reports.</summary>
    public ImmutableArray<ulong> Ready { get; init; } = [];

    /// <summary>True until a backup has the successors; otherwise null. Until then, the origins stay open.</summary>
    [SinceLevel(Level13.GuardedSplits)]
    public bool? AwaitsBackup { get; init; }

    /// <summary>
    /// The sum of the origins' indexes at the start, if they counted no vectors then; otherwise null.
    /// </summary>
    [SinceLevel(Level14.DoubtedZeros)]
    public ulong? EmptyAtIndex { get; init; }

    /// <summary>The workers that have reported since all successors follow, in order of id; null for none.</summary>
    [SinceLevel(Level14.ShortSeals)]
    public ImmutableArray<WorkerPace>? Paces { get; init; }

    /// <summary>What a freeze needs to tell whether the workers have gone on; null below its feature level.</summary>
    [SinceLevel(Level13.GuardedSplits)]
    public ReshapeTraces? Traces { get; init; }
}
