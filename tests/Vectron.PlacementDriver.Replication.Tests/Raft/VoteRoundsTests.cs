using DotNext.Net.Cluster;
using Grpc.Core;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

[Trait("Subject", "Consensus")]
public sealed class VoteRoundsTests
{
    private static readonly ClusterMemberId[] Members = [.. Enumerable.Range(1, 3).Select(id => PeerIdentity.ToMemberId((ulong)id, Guid.NewGuid()))];

    private readonly VoteRounds rounds = new(new RaftTimings(), () => Members.Length);

    [Fact]
    public async Task Round_OnceAMajorityHasAgreed_NoLongerWaitsForAMemberThatHangs()
    {
        var hangingRequest = RequestVoteAsync(2, _ => new TaskCompletionSource<string>().Task);
        _ = await RequestVoteAsync(0, _ => Task.FromResult("yes"));
        _ = await RequestVoteAsync(1, _ => Task.FromResult("yes"));

        (await hangingRequest.WaitAsync(TestWait.Timeout)).Should().BeNull();
    }

    [Fact]
    public async Task Round_WithoutAMajority_WaitsForTheLastResponse()
    {
        var lastResponse = new TaskCompletionSource<string>();
        _ = await RequestVoteAsync(0, _ => Task.FromResult("yes"));
        _ = await RequestVoteAsync(1, _ => Task.FromResult("no"));
        var pendingRequest = RequestVoteAsync(2, _ => lastResponse.Task);
        lastResponse.SetResult("yes");

        (await pendingRequest).Should().Be("yes");
    }

    [Fact]
    public async Task VoteTimeout_AfterRequestsTimeOut_DoublesUpToALimitUntilItIsReset()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var timeoutError = new MemberUnavailableException(cluster.Leader.Raft.Leader!, "late", new RpcException(new Status(StatusCode.DeadlineExceeded, "")));
        var timeoutsMs = new List<double>();

        for (var round = 0; round < 6; round++)
        {
            if (round == 5)
            {
                rounds.ResetBackoff();
            }

            _ = await RequestVoteAsync(0, timeout =>
            {
                timeoutsMs.Add(timeout.TotalMilliseconds);
                return Task.FromResult("yes");
            });
            foreach (var memberIndex in (int[])[1, 2])
            {
                await FluentActions.Awaiting(() => RequestVoteAsync(memberIndex, _ => Task.FromException<string>(timeoutError))).Should().ThrowAsync<MemberUnavailableException>();
            }
        }

        timeoutsMs.Should().Equal(125, 250, 500, 1_000, 1_000, 125);
    }

    private Task<string?> RequestVoteAsync(int memberIndex, Func<TimeSpan, Task<string>> sendRequest) =>
        rounds.RequestVoteAsync(Members[memberIndex], term: 1, isPreVote: true, sendRequest, response => response == "yes", CancellationToken.None);
}
