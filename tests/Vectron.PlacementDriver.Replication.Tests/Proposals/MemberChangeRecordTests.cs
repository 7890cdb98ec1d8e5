using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Replication.Tests.Proposals;

/// <summary>The history records an operator's changes of the members, whichever node was asked.</summary>
public sealed class MemberChangeRecordTests
{
    private const string Tom = "operator/tom";

    [Fact]
    [Trait("Category", "Long")]
    public async Task Changes_AskedOfTheNodeThatIsRemoved_AreRecordedOnce()
    {
        using var folder = new TestFolder();
        var nodes = await HostNode.StartThreeAsync(folder.Path);
        try
        {
            await TestWait.UntilAsync(() => nodes.All(node => node.Host.Status.WaitingFor.Length == 0)
                && nodes.Count(node => node.Host.Status.Role == RaftRole.Leader) == 1);
            var leader = nodes.Single(node => node.Host.Status.Role == RaftRole.Leader);
            var (successor, asked) = (nodes.First(node => node != leader), nodes.Last(node => node != leader));
            using var timeout = new CancellationTokenSource(TestWait.Timeout);
            await TestWait.UntilAsync(() => nodes.All(node => node.Host.Current.FeatureLevel == FeatureLevels.Newest));

            var transfer = await ChangeAsync(asked, MemberChangeKind.TransferLeadership, successor, timeout.Token);
            var repeat = await ChangeAsync(asked, MemberChangeKind.TransferLeadership, successor, timeout.Token);
            var removal = await ChangeAsync(asked, MemberChangeKind.Remove, asked, timeout.Token);

            (transfer.IsUnchanged, repeat.IsUnchanged, removal.IsUnchanged).Should().Be((false, true, false));
            successor.Host.Current.History.Entries.Where(entry => entry.By == Tom)
                .Select(entry => entry.Text.ToString()).Should().Equal(
                    $"node {leader.NodeId} handed its leadership to another node",
                    $"node {asked.NodeId} was removed from the driver's members");
        }
        finally
        {
            foreach (var node in nodes)
            {
                await node.DisposeAsync();
            }
        }
    }

    // The leader refuses while a follower is slow to report that it is up to date.
    private static Task<MemberChangeResult> ChangeAsync(
        HostNode asked, MemberChangeKind kind, HostNode subject, CancellationToken cancellationToken) =>
        Eventually.ResultAsync(
            () => asked.Host.ChangeMembersAsync(
                new ChangeMembersRequest { Kind = kind, NodeId = subject.NodeId, By = Tom }, cancellationToken),
            result => result.Outcome == MemberChangeOutcome.Done);
}
