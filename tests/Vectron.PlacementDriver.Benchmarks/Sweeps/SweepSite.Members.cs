using Vectron.PlacementDriver.Benchmarks.Sweeps.Rows;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.Sweeps;

/// <content>Starts and admits further nodes.</content>
internal sealed partial class SweepSite
{
    private readonly List<DriverProcess> laterNodes = [];

    /// <inheritdoc/>
    public async Task StartNodeAsync()
    {
        // A list of initial members cannot have two nodes, so it gets a third that never starts.
        var absent = cluster.CreateJoiningNode((ulong)laterNodes.Count + 2, [FirstNode]);
        var node = cluster.CreateJoiningNode(absent.NodeId + 1, [FirstNode, absent]);
        laterNodes.AddRange([absent, node]);
        await node.StartAndWaitUntilRespondingAsync();
        Facts["NEW_NODE"] = $"{node.NodeId}";
        Facts["NEW_ADDRESS"] = node.Addresses.Raft;
    }

    /// <inheritdoc/>
    public async Task EnsureSecondMemberAsync()
    {
        if (await FindSecondMemberAsync() is null)
        {
            await StartNodeAsync();
            var request = new AddMemberRequest { NodeId = laterNodes[^1].NodeId, RaftAddress = Facts["NEW_ADDRESS"] };
            await SweepRow.Rpc(request).Run(this);
        }

        var member = await Eventually.ResultAsync(FindSecondMemberAsync, found => found?.Incarnation.Length > 0);
        Facts["MEMBER"] = $"{member!.NodeId}";
        Facts["INCARNATION"] = member.Incarnation;
    }

    /// <inheritdoc/>
    public Task ReturnLeadershipAsync() => RunCommandAsync("leader transfer 1", maySayNo: false);

    private async Task<NodeStatus?> FindSecondMemberAsync()
    {
        var status = await GetStatusAsync();
        return status.Nodes.LastOrDefault(node => node.NodeId != FirstNode.NodeId && node.Member);
    }
}
