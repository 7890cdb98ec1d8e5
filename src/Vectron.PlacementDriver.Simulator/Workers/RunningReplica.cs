using Vectron.PlacementDriver.Simulator.Contract;

namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>What a worker's process knows about a replica that it runs.</summary>
internal sealed class RunningReplica(Assignment assignment, ulong nodeId, ulong indexAtStart)
{
    /// <summary>The replica's id in its group.</summary>
    public ulong NodeId { get; } = nodeId;

    /// <summary>The latest assignment from the driver. Every read or write request must carry its epoch.</summary>
    public Assignment Assignment { get; set; } = assignment;

    /// <summary>
    /// The last log index on disk when this process started the replica. A worker of the kind
    /// <see cref="WorkerKind.Today"/> reports no progress until it has applied a later index.
    /// </summary>
    public ulong IndexAtStart { get; } = indexAtStart;

    /// <summary>The leader that a prompt worker saw when it last looked; 0 for none.</summary>
    public ulong LastSeenLeaderId { get; set; }

    /// <summary>When the replica will have rebuilt its search index from its disk; null once that is done.</summary>
    public DateTimeOffset? OpensAt { get; set; }

    /// <summary>Whether the replica is rebuilding its search index. Meanwhile it neither votes nor serves.</summary>
    public bool IsOpening => OpensAt is not null;

    /// <summary>
    /// The position of the first log entry that a search-only worker received. Null until the worker connects to
    /// the shard's leader, and always null for other kinds of workers.
    /// </summary>
    public int? FirstCopiedPosition { get; set; }
}
