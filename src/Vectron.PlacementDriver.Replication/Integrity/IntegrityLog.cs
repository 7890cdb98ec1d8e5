using Microsoft.Extensions.Logging;

namespace Vectron.PlacementDriver.Replication.Integrity;

/// <summary>Log messages about state and history comparisons. Event ids 2400-2499.</summary>
internal static partial class IntegrityLog
{
    [LoggerMessage(2400, LogLevel.Critical, "Node {NodeId} has stopped serving: {Reason}")]
    public static partial void Quarantined(ILogger logger, ulong nodeId, string reason);

    [LoggerMessage(2401, LogLevel.Critical,
        "The state of node {NodeId} after log entry {Index} differs from the majority's, with hash {Found} instead of {Expected}: the node has stopped serving and must be replaced")]
    public static partial void Differs(ILogger logger, ulong nodeId, long index, string found, string expected);

    [LoggerMessage(2402, LogLevel.Critical,
        "The nodes have different states after log entry {Index}, and no state is shared by a majority: {Hashes}. Start all nodes so that a majority can form")]
    public static partial void Undecided(ILogger logger, long index, string hashes);

    [LoggerMessage(2403, LogLevel.Debug, "States after log entry {Index} are equal on {Nodes} nodes")]
    public static partial void Equal(ILogger logger, long index, int nodes);

    [LoggerMessage(2404, LogLevel.Critical, "Node {NodeId} refuses every call: {Reason}")]
    public static partial void HistoryConflicts(ILogger logger, ulong nodeId, string reason);

    [LoggerMessage(2405, LogLevel.Error, "The history conflict cannot be recorded in {Path}. Do not restart this node until you have run 'vectron-placementdriver salvage' on its data directory. Cause: {Reason}")]
    public static partial void ConflictNotRecorded(ILogger logger, string path, string reason);

    /// <summary>Reports that this node saved its old state before it installed the leader's snapshot.</summary>
    [LoggerMessage(2406, LogLevel.Warning,
        "The leader's snapshot of index {Index} is from a later term than this node's log, which ends at {LastIndex}. That is normal after a " +
        "long absence. The replaced state is kept in {Path} in case the other nodes have lost writes. To read it, run 'vectron-placementdriver salvage'")]
    public static partial void HistoryKeptAside(ILogger logger, long index, long lastIndex, string path);

    [LoggerMessage(2414, LogLevel.Warning, "The replaced state in {Path} was deleted: it has expired, or there is no room for more")]
    public static partial void ReplacedStateDeleted(ILogger logger, string path);
}
