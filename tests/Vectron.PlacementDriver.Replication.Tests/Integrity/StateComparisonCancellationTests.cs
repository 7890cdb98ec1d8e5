using Microsoft.Extensions.Logging.Abstractions;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Integrity;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Integrity;

public sealed class StateComparisonCancellationTests
{
    [Fact]
    public async Task RunAsync_CancelledWhileWaitingForAMemberToRespond_CompletesWithoutAnError()
    {
        await using var cluster = await TestCluster.StartSteadyAsync(3);
        var requestReceived = new TaskCompletionSource();
        foreach (var follower in cluster.Followers)
        {
            follower.Raft.PeerHandlers.CompareState = async (_, context) =>
            {
                requestReceived.TrySetResult();
                await Task.Delay(Timeout.InfiniteTimeSpan, context.CancellationToken);
                return new CompareStateResponse();
            };
        }

        var digests = new StateDigests();
        var placement = new ReplicatedPlacement(digests);
        var quarantine = new Quarantine(cluster.Leader.Raft, placement, digests, 1, NullLogger.Instance);
        var comparison = new StateComparison(
            cluster.Leader.Raft, placement, digests, quarantine, 1, TimeSpan.FromMilliseconds(10), TimeProvider.System, NullLogger.Instance);
        using var cancellation = new CancellationTokenSource();

        var comparisonTask = comparison.RunAsync(cancellation.Token);
        await requestReceived.Task.WaitAsync(TestWait.Timeout);
        await cancellation.CancelAsync();

        await comparisonTask.WaitAsync(TestWait.Timeout);
    }
}
