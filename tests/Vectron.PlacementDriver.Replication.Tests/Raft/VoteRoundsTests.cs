using DotNext.Net.Cluster;
using Grpc.Core;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

public sealed class VoteRoundsTests
{
    private static readonly ClusterMemberId[] Members = [.. Enumerable.Range(1, 3).Select(id => PeerIdentity.ToMemberId((ulong)id, Guid.NewGuid()))];

    private readonly VoteRounds rounds = new(new RaftTimings(), () => Members.Length);

    [Fact]
    public async Task Round_OnceAMajorityHasAgreed_NoLongerWaitsForAMemberThatHangs()
    {
        var hanging = AskAsync(2, _ => new TaskCompletionSource<string>().Task);
        _ = await AskAsync(0, _ => Task.FromResult("yes"));
        _ = await AskAsync(1, _ => Task.FromResult("yes"));

        (await hanging.WaitAsync(Until.Limit)).Should().BeNull();
    }

    [Fact]
    public async Task Round_WithoutAMajority_WaitsForTheLastAnswer()
    {
        var last = new TaskCompletionSource<string>();
        _ = await AskAsync(0, _ => Task.FromResult("yes"));
        _ = await AskAsync(1, _ => Task.FromResult("no"));
        var waiting = AskAsync(2, _ => last.Task);
        last.SetResult("yes");

        (await waiting).Should().Be("yes");
    }

    [Fact]
    public async Task Deadline_AfterLateAnswers_DoublesUpToALimitAndResetsWithALeader()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var timeoutError = new MemberUnavailableException(cluster.Leader.Raft.Leader!, "late", new RpcException(new Status(StatusCode.DeadlineExceeded, "")));
        var deadlines = new List<double>();

        for (var round = 0; round < 6; round++)
        {
            if (round == 5)
            {
                rounds.Reset();
            }

            _ = await AskAsync(0, deadline =>
            {
                deadlines.Add(deadline.TotalMilliseconds);
                return Task.FromResult("yes");
            });
            foreach (var member in (int[])[1, 2])
            {
                await FluentActions.Awaiting(() => AskAsync(member, _ => Task.FromException<string>(timeoutError))).Should().ThrowAsync<MemberUnavailableException>();
            }
        }

        deadlines.Should().Equal(125, 250, 500, 1_000, 1_000, 125);
    }

    private Task<string?> AskAsync(int member, Func<TimeSpan, Task<string>> ask) =>
        rounds.AskAsync(Members[member], term: 1, isPreVote: true, ask, answer => answer == "yes", CancellationToken.None);
}
