using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>
/// Compares the members in a node's local status with those that the other members list. A node that was removed may
/// never learn of that, and then lists the old members for good.
/// </summary>
internal sealed class MemberListCheck(Session session, TimeSpan timeout, bool skipsHealth = false)
{
    private readonly StatusSurvey survey = new(session, timeout) { Request = new() { SkipHealth = skipsHealth } };

    /// <summary>Returns the status, or that of a better informed member if its list of members differs.</summary>
    public async Task<GetClusterStatusResponse> CorrectAsync(
        GetClusterStatusResponse status, CancellationToken cancellationToken)
    {
        var best = await FindBestInformedAsync(status, cancellationToken);
        return HaveSameMembers(status, best) ? status : best;
    }

    /// <summary>Like <see cref="CorrectAsync"/>, but warns if no node can confirm the list.</summary>
    public async Task<GetClusterStatusResponse> CorrectOrWarnAsync(
        GetClusterStatusResponse status, CancellationToken cancellationToken)
    {
        var best = await FindBestInformedAsync(status, cancellationToken);
        var corrected = HaveSameMembers(status, best) ? status : best;
        if (StatusRank.IsUpToDate(best))
        {
            return corrected;
        }

        // The members' own addresses may be out of reach, as behind a forwarded port. A linearizable read at the given
        // addresses confirms the list too, because only a member can serve it.
        if (StatusRank.ReachesLeader(status))
        {
            var addresses = GlobalOptions.GetAddresses(session.ParseResult);
            if (await survey.FindBestAsync(addresses, Consistency.Linearizable, cancellationToken) is { } confirmed)
            {
                return confirmed;
            }
        }

        var cause = corrected.LeaderNodeId == 0 ? "knows no leader" : "gets no confirmation from its leader";
        CommandOutput.WriteNote(
            $"warning: node {corrected.AnsweringNodeId} {cause}, so its list of members may be out of date");
        return corrected;
    }

    private async Task<GetClusterStatusResponse> FindBestInformedAsync(
        GetClusterStatusResponse status, CancellationToken cancellationToken)
    {
        if (StatusRank.IsUpToDate(status))
        {
            return status;
        }

        // Members that did not answer the node are left out, so that an outage makes no command slower.
        var addresses = status.GetAnsweringMembers()
            .Where(member => member.NodeId != status.AnsweringNodeId && member.GrpcAddress.Length > 0)
            .Select(member => member.GrpcAddress);
        var answer = await survey.FindBestAsync(addresses, Consistency.Local, cancellationToken);

        // From this machine, an address such as localhost:6002 may lead to another cluster.
        return answer?.ClusterUid == status.ClusterUid ? StatusRank.ChooseBest(status, answer)! : status;
    }

    private static bool HaveSameMembers(GetClusterStatusResponse first, GetClusterStatusResponse second) =>
        ListMembers(first).SequenceEqual(ListMembers(second));

    private static IEnumerable<(ulong, string, string)> ListMembers(GetClusterStatusResponse status) =>
        status.GetMembers().Select(member => (member.NodeId, member.Incarnation, member.GrpcAddress));
}
