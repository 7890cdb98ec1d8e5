using Microsoft.Extensions.Logging;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>Log messages about calls between nodes. Event ids: Transport 2000-2099, Storage 2100-2199, consensus 2200-2299.</summary>
internal static partial class TransportLog
{
    [LoggerMessage(2000, LogLevel.Warning, "A peer's call was refused: {Reason}")]
    public static partial void CallRefused(ILogger logger, string reason);

    [LoggerMessage(2001, LogLevel.Information, "Node {NodeId} at {Address} answers")]
    public static partial void PeerAnswers(ILogger logger, ulong nodeId, PeerAddress address);

    [LoggerMessage(2002, LogLevel.Warning, "Node {NodeId} at {Address} does not answer: {Reason}")]
    public static partial void PeerSilent(ILogger logger, ulong nodeId, PeerAddress address, string reason);

    [LoggerMessage(2003, LogLevel.Error, "Node {NodeId} at {Address} refuses calls from this node, so it gives this node no votes and acknowledges no entries: {Reason}")]
    public static partial void PeerRefuses(ILogger logger, ulong nodeId, PeerAddress address, string reason);

    [LoggerMessage(2004, LogLevel.Information, "Sending the snapshot of index {Index} to node {NodeId}: {Bytes} bytes")]
    public static partial void SnapshotSending(ILogger logger, long index, ulong nodeId, long bytes);

    [LoggerMessage(2005, LogLevel.Information, "Snapshot of index {Index} reached node {NodeId}")]
    public static partial void SnapshotSent(ILogger logger, long index, ulong nodeId);

    [LoggerMessage(2006, LogLevel.Warning, "Snapshot of index {Index} did not reach node {NodeId}; it will be sent again: {Reason}")]
    public static partial void SnapshotNotSent(ILogger logger, long index, ulong nodeId, string reason);

    [LoggerMessage(2007, LogLevel.Warning, "Stale append refused: sequence {Sequence} of term {Term} arrived after sequence {Last}")]
    public static partial void StaleAppend(ILogger logger, long sequence, long term, long last);

    [LoggerMessage(2008, LogLevel.Error,
        "Node {NodeId} was admitted with incarnation {Known:N} and restarted with {Found}: its data directory was replaced. " +
        "It is not a member until it is readmitted with incarnation {Found}")]
    public static partial void PeerReplaced(ILogger logger, ulong nodeId, Guid known, string found);

    // A node of another cluster is calling with the node id of a member of this cluster. From is where the call came
    // from, Claimed is the Raft address that the caller gave, and Address is the real member's.
    [LoggerMessage(2009, LogLevel.Warning,
        "A caller from {From} claims to be node {NodeId} at {Claimed}, but node {NodeId} of this cluster is at {Address}, so the caller is ignored. " +
        "The caller belongs to another cluster: correct its -initial-members setting, which is currently {InitialMembers}")]
    public static partial void StrangerCalls(
        ILogger logger, string from, ulong nodeId, string claimed, PeerAddress address, string initialMembers);

    // A new cluster is starting for the first time, and some of its initial members are not ready yet.
    [LoggerMessage(2010, LogLevel.Warning, "First start of a cluster with the members {Members}: waiting for {Waiting}")]
    public static partial void FirstStartWaits(ILogger logger, string members, string waiting);

    [LoggerMessage(2011, LogLevel.Information, "First start: every member has answered. The cluster's members are {Members}")]
    public static partial void FirstStartDone(ILogger logger, string members);

    [LoggerMessage(2012, LogLevel.Warning,
        "-initial-members {Given} differs from the members of this node's cluster, {Members}. Once a cluster exists, the setting " +
        "only supplies the addresses of members that have moved. Unless they have, correct the setting, and change members with 'vectron-pd members'")]
    public static partial void InitialMembersIgnored(ILogger logger, string given, string members);

    [LoggerMessage(2020, LogLevel.Information, "Node {NodeId} has moved: it now answers at {Address}")]
    public static partial void MemberFound(ILogger logger, ulong nodeId, PeerAddress address);

    // This node runs on a copied data directory, and the original node still answers at the former address.
    [LoggerMessage(2021, LogLevel.Error, "This node takes no part in Raft: {Reason}")]
    public static partial void OriginalAnswers(ILogger logger, string reason);

    // This node refused the leader's snapshot, for example because its disk is full.
    [LoggerMessage(2013, LogLevel.Error, "The leader's snapshot of index {Index} cannot be received: {Reason}")]
    public static partial void SnapshotNotTaken(ILogger logger, long index, string reason);

    [LoggerMessage(2022, LogLevel.Warning,
        "A message from node {NodeId} ({Kind}) does not match its checksum and was discarded. " +
        "If this happens again, check the memory of both machines and the network between them")]
    public static partial void MessageDamaged(ILogger logger, ulong nodeId, string kind);

    [LoggerMessage(2023, LogLevel.Error, "A call to node {NodeId} failed because of an error on this node")]
    public static partial void CallFailedLocally(ILogger logger, Exception failure, ulong nodeId);
}
