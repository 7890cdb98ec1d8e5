using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Raft;

namespace Vectron.PlacementDriver.Replication.Members;

/// <summary>Asks all members in parallel which credentials they know.</summary>
internal sealed class CallerSurvey(RaftNode node, ReplicationOptions options)
{
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Returns an answer for each member. For one that does not answer, it only names that member.</summary>
    public Task<ListCallersResponse[]> QueryAllAsync(ListCallersRequest query, CancellationToken cancellationToken) =>
        Task.WhenAll(node.Local.Members.SortedMembers.Select(member => QueryAsync(member, query, cancellationToken)));

    /// <summary>Gives this node's answer.</summary>
    public AskCallersResponse Answer(AskCallersRequest request) =>
        new() { Callers = options.ListCallers?.Invoke(request.Query ?? new()) ?? new() };

    private async Task<ListCallersResponse> QueryAsync(
        PeerIdentity member, ListCallersRequest query, CancellationToken cancellationToken)
    {
        var request = new AskCallersRequest { Query = query };
        if (member.MemberId == node.Local.Identity.MemberId)
        {
            return Answer(request).Callers;
        }

        var silence = new ListCallersResponse { SilentNodeIds = { member.NodeId } };
        var peer = node.Engine.Members.FirstOrDefault(known => known.Identity.MemberId == member.MemberId);
        if (peer?.Channel is not { } channel)
        {
            return silence;
        }

        try
        {
            return (await channel.AskCallersAsync(request, ResponseTimeout, cancellationToken)).Callers ?? silence;
        }
        catch (RpcException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return silence;
        }
    }
}
