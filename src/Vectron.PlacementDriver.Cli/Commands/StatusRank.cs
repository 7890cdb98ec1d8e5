using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Judges how well one node's status describes the cluster.</summary>
internal static class StatusRank
{
    // From the worst to the best.
    private enum Rank
    {
        OfSecondCluster,
        CutOff,
        ReachesMajority,
        ReachesLeader,
        UpToDate,
    }

    /// <summary>Whether no other node can know more.</summary>
    public static bool IsUpToDate(GetClusterStatusResponse status) => GetRank(status) == Rank.UpToDate;

    /// <summary>Whether both a majority and the leader have answered the node.</summary>
    public static bool ReachesLeader(GetClusterStatusResponse status) => GetRank(status) >= Rank.ReachesLeader;

    /// <summary>Returns the best status, or the first of several equally good ones. Null if there is none.</summary>
    public static GetClusterStatusResponse? ChooseBest(params IEnumerable<GetClusterStatusResponse?> statuses) =>
        statuses.OfType<GetClusterStatusResponse>().MaxBy(status => (GetRank(status), status.AppliedIndex));

    private static Rank GetRank(GetClusterStatusResponse status)
    {
        if (SecondCluster.IsSourceOf(status))
        {
            return Rank.OfSecondCluster;
        }

        var answeringMembers = status.GetAnsweringMembers().ToArray();
        if (answeringMembers.Length <= status.GetMembers().Length / 2)
        {
            return Rank.CutOff;
        }

        // A node that has just lost its leader still names it, so that leader must have answered too.
        if (status.FindLeader()?.NodeId != status.LeaderNodeId)
        {
            return Rank.ReachesMajority;
        }

        // A node that has just been removed gets this far. But it no longer lists itself, or it lacks the log entry of
        // its removal.
        var self = answeringMembers.FirstOrDefault(member => member.NodeId == status.AnsweringNodeId);
        if (self is null)
        {
            return Rank.ReachesLeader;
        }

        var hasAllEntries = self.NodeId == status.LeaderNodeId || status.GetLag(self) == 0;
        return hasAllEntries ? Rank.UpToDate : Rank.ReachesLeader;
    }
}
