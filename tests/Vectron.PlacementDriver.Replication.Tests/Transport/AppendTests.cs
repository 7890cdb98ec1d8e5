using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using static Vectron.PlacementDriver.Replication.Tests.Nodes.StandaloneFollower;

namespace Vectron.PlacementDriver.Replication.Tests.Transport;

/// <summary>
/// Tests which entries a follower accepts, in which order, and when it acknowledges them. The four numbers passed to
/// <c>AppendAsync</c> are the term, the previous entry's index, the previous entry's term, and the commit index.
/// </summary>
public sealed class AppendTests
{
    [Fact]
    [Trait("Subject", "Consensus")]
    public async Task AppendEntries_WhileTheFlushStalls_IsNotAcknowledged()
    {
        var stall = new Stall();
        await using var follower = await StandaloneFollower.StartAsync(node => node.BeforeFlush = _ => stall.WaitAsync());

        var append = follower.AppendAsync(1, 0, 0, 0, CreateEntry(1, "a=1"));
        await stall.Entered;
        follower.Node.Raft.LastIndex.Should().Be(1, "the entry is in the log, though not on disk");
        append.IsCompleted.Should().BeFalse();
        stall.Release();

        (await append).Outcome.Should().Be(AppendOutcome.ReplicatedWithLeaderTerm);
    }

    [Fact]
    public async Task AppendEntries_RepeatedWhileTheFlushStalls_IsNotAcknowledged()
    {
        Stall? stall = null;
        await using var follower = await StandaloneFollower.StartAsync(node => node.BeforeFlush = _ => stall?.WaitAsync() ?? Task.CompletedTask);
        _ = await follower.AppendAsync(1, 0, 0, 0, CreateEntry(1, "a=1"));

        stall = new Stall();
        var repeated = follower.AppendAsync(1, 0, 0, 0, CreateEntry(1, "a=1"));
        await stall.Entered;
        repeated.IsCompleted.Should().BeFalse();
        stall.Release();

        (await repeated).Outcome.Should().Be(AppendOutcome.ReplicatedWithLeaderTerm);
    }

    [Fact]
    [Trait("Subject", "Consensus")]
    public async Task AppendEntries_DuplicateArrivingLate_KeepsNewerAcknowledgedEntries()
    {
        await using var follower = await StandaloneFollower.StartAsync();
        _ = await follower.AppendAsync(1, 0, 0, 0, CreateEntry(1, "a=1"));
        _ = await follower.AppendAsync(1, 1, 1, 0, CreateEntry(1, "b=2"), CreateEntry(1, "c=3"));

        var repeated = await follower.AppendAsync(1, 0, 0, 0, CreateEntry(1, "a=1"));

        repeated.Outcome.Should().Be(AppendOutcome.ReplicatedWithLeaderTerm);
        follower.Node.Raft.LastIndex.Should().Be(3);
    }

    [Fact]
    public async Task AppendEntries_WithACommitIndexBeyondItsLastEntry_DoesNotCommitStaleEntries()
    {
        await using var follower = await StandaloneFollower.StartAsync();
        _ = await follower.AppendAsync(1, 0, 0, 0, CreateEntry(1, "a=1"), CreateEntry(1, "b=2"), CreateEntry(1, "c=never acknowledged"));

        // The new leader has committed three entries. Its first request carries only two; its next carries the third.
        _ = await follower.AppendAsync(2, 0, 0, 3, CreateEntry(1, "a=1"), CreateEntry(1, "b=2"));
        follower.Node.Raft.CommitIndex.Should().Be(2);
        _ = await follower.AppendAsync(2, 2, 1, 3, CreateEntry(2, "c=3"));

        await TestWait.UntilAsync(() => follower.Node.Raft.AppliedIndex == 3);
        follower.Node.State.Values.Should().Contain("c", "3");
    }

    [Fact]
    public async Task AppendEntries_BelowTheCommitIndex_ChangesNothingAndIsAcknowledged()
    {
        await using var follower = await StandaloneFollower.StartAsync();
        _ = await follower.AppendAsync(1, 0, 0, 3, CreateEntry(1, "a=1"), CreateEntry(1, "b=2"), CreateEntry(1, "c=3"));

        var repeated = await follower.AppendAsync(1, 0, 0, 3, CreateEntry(1, "a=1"), CreateEntry(1, "b=2"));

        repeated.Outcome.Should().Be(AppendOutcome.ReplicatedWithLeaderTerm);
        follower.Node.Raft.LastIndex.Should().Be(3);
    }

    [Fact]
    public async Task AppendEntries_OverlappingTheLogTail_WritesOnlyNewEntries()
    {
        await using var follower = await StandaloneFollower.StartAsync();
        _ = await follower.AppendAsync(1, 0, 0, 1, CreateEntry(1, "a=1"), CreateEntry(1, "b=2"));

        var overlapping = await follower.AppendAsync(1, 0, 0, 3, CreateEntry(1, "a=1"), CreateEntry(1, "b=2"), CreateEntry(1, "c=3"));
        await TestWait.UntilAsync(() => follower.Node.Raft.AppliedIndex == 3);

        overlapping.Outcome.Should().Be(AppendOutcome.ReplicatedWithLeaderTerm);
        follower.Node.State.AppliedEntries.Should().Equal((1, 1), (2, 1), (3, 1));
    }

    [Fact]
    public async Task AppendEntries_ConflictingInANewerTerm_ReplacesTheUncommittedTail()
    {
        await using var follower = await StandaloneFollower.StartAsync();
        _ = await follower.AppendAsync(1, 0, 0, 1, CreateEntry(1, "a=1"), CreateEntry(1, "b=old"), CreateEntry(1, "c=old"));

        _ = await follower.AppendAsync(2, 1, 1, 2, CreateEntry(2, "b=new"));
        await TestWait.UntilAsync(() => follower.Node.Raft.AppliedIndex == 2);

        follower.Node.Raft.LastIndex.Should().Be(2);
        follower.Node.State.Values.Should().Contain("b", "new").And.NotContainKey("c");
    }

    [Fact]
    public async Task AppendEntries_WithAnOlderSequenceNumber_IsAborted()
    {
        await using var follower = await StandaloneFollower.StartAsync();
        var staleRequest = follower.CreateAppendRequest(1, 0, 0, 0, CreateEntry(1, "a=1"));
        _ = await follower.AppendAsync(1, 0, 0, 0, CreateEntry(1, "a=1"), CreateEntry(1, "b=2"));

        var act = () => follower.SendAsync(staleRequest);

        (await act.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().Be(StatusCode.Aborted);
        follower.Node.Raft.LastIndex.Should().Be(2);
    }

    [Fact]
    public async Task AppendEntries_OfAnOlderTerm_IsRejectedWithTheCurrentTerm()
    {
        await using var follower = await StandaloneFollower.StartAsync();
        _ = await follower.AppendAsync(5, 0, 0, 0, CreateEntry(5, "a=1"));

        var response = await follower.AppendAsync(4, 0, 0, 0, CreateEntry(4, "b=2"));

        response.Should().BeEquivalentTo(new { Term = 5L, Outcome = AppendOutcome.Rejected });
        follower.Node.Raft.LastIndex.Should().Be(1);
    }

    [Fact]
    public async Task AppendEntries_ConflictingWithACommittedEntry_IsRefusedAndChangesNothing()
    {
        await using var follower = await StandaloneFollower.StartAsync();
        _ = await follower.AppendAsync(1, 0, 0, 1, CreateEntry(1, "a=1"));

        var act = () => follower.AppendAsync(2, 0, 0, 1, CreateEntry(2, "a=other"));

        (await act.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().Be(StatusCode.FailedPrecondition);
        await TestWait.UntilAsync(() => follower.Node.Raft.AppliedIndex == 1);
        follower.Node.State.Values.Should().Contain("a", "1");
    }

    [Fact]
    public async Task AppendEntries_AfterAConflictingUncommittedEntry_MakesTheLeaderRetryFromTheCommitIndex()
    {
        await using var follower = await StandaloneFollower.StartAsync();
        _ = await follower.AppendAsync(1, 0, 0, 1, CreateEntry(1, "a=1"), CreateEntry(1, "b=1"), CreateEntry(1, "c=1"), CreateEntry(1, "d=1"));

        var response = await follower.AppendAsync(3, 4, 2, 1);

        (response.Outcome, response.LastIndex).Should().Be((AppendOutcome.Rejected, 1));
    }

    [Fact]
    public async Task AppendEntries_OnceAcknowledged_SurviveARestart()
    {
        await using var follower = await StandaloneFollower.StartAsync();
        _ = await follower.AppendAsync(1, 0, 0, 1, CreateEntry(1, "a=1"), CreateEntry(1, "b=2"));

        await follower.Node.RestartAsync();

        follower.Node.Raft.LastIndex.Should().Be(2);
        follower.Node.State.Values.Should().Contain("a", "1");
    }
}
