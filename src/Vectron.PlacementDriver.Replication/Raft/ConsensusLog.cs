using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Members;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>Log messages about consensus. Event ids: Transport 2000-2099, Storage 2100-2199, consensus 2200-2299.</summary>
/// <remarks>
/// A method's name is also its event's name, which must stay the same across releases. Where a name misleads, a summary
/// says what the method reports.
/// </remarks>
internal static partial class ConsensusLog
{
    [LoggerMessage(2200, LogLevel.Information, "Node {NodeId} leads in term {Term}")]
    public static partial void Leads(ILogger logger, ulong nodeId, long term);

    [LoggerMessage(2201, LogLevel.Information, "Node {NodeId} follows node {LeaderId} in term {Term}")]
    public static partial void Follows(ILogger logger, ulong nodeId, ulong leaderId, long term);

    [LoggerMessage(2202, LogLevel.Information, "Node {NodeId} has no leader in term {Term}")]
    public static partial void NoLeader(ILogger logger, ulong nodeId, long term);

    [LoggerMessage(2203, LogLevel.Error, "Node {NodeId} was removed from the cluster and has stopped serving")]
    public static partial void Removed(ILogger logger, ulong nodeId);

    [LoggerMessage(2204, LogLevel.Critical, "Node {NodeId} has failed, and must stop")]
    public static partial void Broken(ILogger logger, Exception exception, ulong nodeId);

    /// <summary>Warns that the cluster has an even number of members.</summary>
    [LoggerMessage(2205, LogLevel.Warning, "The cluster has {Count} members. An even size should be temporary, because it tolerates no more failures than the next smaller odd size")]
    public static partial void OddSize(ILogger logger, int count);

    [LoggerMessage(2206, LogLevel.Information, "Node {NodeId} gave up leadership; its successor, node {Successor}, has every log entry")]
    public static partial void HandedOver(ILogger logger, ulong nodeId, ulong successor);

    [LoggerMessage(2207, LogLevel.Information, "Member {Member} was added")]
    public static partial void MemberAdded(ILogger logger, PeerIdentity member);

    [LoggerMessage(2208, LogLevel.Information, "Member {Member} was removed")]
    public static partial void MemberRemoved(ILogger logger, PeerIdentity member);

    [LoggerMessage(2209, LogLevel.Warning, "This leader could not write the member list to the log: {Reason}")]
    public static partial void MembersNotPublished(ILogger logger, string reason);

    [LoggerMessage(2210, LogLevel.Warning, "{Member} restarted with an empty data directory; it will be readmitted unless its old directory is restored within {Seconds} s")]
    public static partial void MemberWiped(ILogger logger, PeerIdentity member, long seconds);

    /// <summary>Reports the outcome of an attempt to readmit a member, which may have failed.</summary>
    [LoggerMessage(2211, LogLevel.Warning, "Readmission of a member that lost its data directory: {Outcome}, {Message}")]
    public static partial void WipedMemberReadmitted(ILogger logger, MemberChangeOutcome outcome, string message);

    /// <summary>Reports that the check for a member with an empty data directory failed.</summary>
    [LoggerMessage(2212, LogLevel.Warning, "The check for a member that lost its data directory failed and will be repeated")]
    public static partial void WipedMemberNotLookedFor(ILogger logger, Exception failure);

    /// <summary>Reports that the target of a leadership transfer did not start an election.</summary>
    [LoggerMessage(2213, LogLevel.Warning, "Node {Successor} did not start an election at once ({Reason}); waiting for the election timeout instead")]
    public static partial void SuccessorDoesNotStand(ILogger logger, ulong successor, string reason);

    /// <summary>Reports that replicating new entries to a follower failed.</summary>
    [LoggerMessage(2214, LogLevel.Warning, "Sending new entries to a follower failed; the next heartbeat will resend them")]
    public static partial void FeedFailed(ILogger logger, Exception failure);

    /// <summary>Reports that a member's address change was not applied.</summary>
    [LoggerMessage(2215, LogLevel.Warning, "Node {NodeId} still answers at {Former}, but is configured to be at {Address}: the other nodes keep using the old address")]
    public static partial void NotMoved(ILogger logger, ulong nodeId, PeerAddress former, PeerAddress address);

    /// <summary>Reports that the Raft engine could not apply a new member list.</summary>
    [LoggerMessage(2216, LogLevel.Error, "Raft could not apply the member list stored at log index {Version}")]
    public static partial void MembersNotFollowed(ILogger logger, Exception failure, long version);

    [LoggerMessage(2217, LogLevel.Warning, "This node hears from the leader, node {LeaderId}, but cannot connect to it at {Address}, so its reads and writes fail: {Reason}")]
    public static partial void LeaderUnreachable(ILogger logger, ulong leaderId, PeerAddress address, string reason);

    [LoggerMessage(2218, LogLevel.Warning, "A majority of the nodes cannot connect to node {NodeId} at {Address}, so it is giving up leadership")]
    public static partial void UnreachableAsLeader(ILogger logger, ulong nodeId, PeerAddress address);

    [LoggerMessage(EventId = 2219, Message = "The background loop {Loop} failed and has ended")]
    public static partial void LoopFailed(ILogger logger, LogLevel level, Exception failure, string loop);

    [LoggerMessage(2220, LogLevel.Information,
        "Node {NodeId} starts an early election, because node {LeaderId}, the leader of term {Term}, " +
        "refuses connections at {Address}")]
    public static partial void StandsEarly(
        ILogger logger, ulong nodeId, ulong leaderId, long term, PeerAddress address);

    [LoggerMessage(2221, LogLevel.Information, "Node {NodeId} starts the first election of a new cluster")]
    public static partial void StandsFirst(ILogger logger, ulong nodeId);

    [LoggerMessage(2222, LogLevel.Debug,
        "An append stream of node {LeaderId} has ended, and node {NodeId} keeps its ordinary election timeout")]
    public static partial void KeepsTimer(ILogger logger, ulong leaderId, ulong nodeId);
}
