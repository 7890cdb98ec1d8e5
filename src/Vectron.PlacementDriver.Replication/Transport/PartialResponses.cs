using DotNext.Net.Cluster.Consensus.Raft;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// Keeps DotNext from committing too much after a <em>partial</em> response: that of a member which is still behind,
/// because it was sent a snapshot or only the start of a long backlog.
/// </summary>
/// <remarks>
/// DotNext commits the median index of the first majority that responds. If three of five members respond with 100, 100
/// and 40, it commits 100, which only two members have.
/// </remarks>
internal static class PartialResponses
{
    // With up to three members, a majority is at most two. DotNext takes the lower of two indexes as their median, and
    // both members have that entry.
    private const int MaxSafeMemberCount = 3;

    /// <summary>Whether a cluster is small enough for DotNext to count partial responses towards a commit.</summary>
    public static bool AreSafeToCount(int memberCount) => memberCount <= MaxSafeMemberCount;

    /// <summary>Returns what DotNext should be told about a partial response.</summary>
    public static HeartbeatResult PreventUnsafeCommit(HeartbeatResult outcome, int memberCount)
    {
        var countsTowardsCommit = outcome is HeartbeatResult.ReplicatedWithLeaderTerm;
        if (countsTowardsCommit && !AreSafeToCount(memberCount))
        {
            // DotNext takes Replicated as a success that commits nothing.
            // This does not affect the commits that our ReplicationPipeline makes.
            return HeartbeatResult.Replicated;
        }

        return outcome;
    }

    /// <inheritdoc cref="PreventUnsafeCommit(HeartbeatResult, int)"/>
    public static Result<ReplicationStatus> PreventUnsafeCommit(Result<ReplicationStatus> response, int memberCount)
    {
        var original = response.Value;
        var adjusted = original with { Result = PreventUnsafeCommit(original.Result, memberCount) };
        return response with { Value = adjusted };
    }
}
