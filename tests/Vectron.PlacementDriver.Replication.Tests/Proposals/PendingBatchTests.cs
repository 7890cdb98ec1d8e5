using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.Replication.Tests.Proposals;

/// <summary>A proposer accepts only the outcomes of its own entry.</summary>
public sealed class PendingBatchTests
{
    private static readonly ImmutableArray<CommandOutcome> Outcomes = [CommandOutcome.Accepted(5)];

    [Fact]
    public void RecordIfMatching_ProposedEntry_RecordsTheOutcomes()
    {
        var pendingBatch = CreatePendingBatch(term: 3, "a=1");

        pendingBatch.RecordIfMatching(3, 17, CreateBatch("a=1"), Outcomes);

        pendingBatch.Applied!.Index.Should().Be(17);
        pendingBatch.Applied.Outcomes.Should().Equal(Outcomes);
    }

    [Fact]
    public void RecordIfMatching_SameProposalInALaterTerm_RecordsNothing()
    {
        var pendingBatch = CreatePendingBatch(term: 3, "a=1");

        pendingBatch.RecordIfMatching(4, 17, CreateBatch("a=1"), Outcomes);

        pendingBatch.Applied.Should().BeNull();
    }

    [Fact]
    public void RecordIfMatching_DifferentProposal_RecordsNothing()
    {
        var pendingBatch = CreatePendingBatch(term: 3, "a=1");

        pendingBatch.RecordIfMatching(3, 17, CreateBatch("b=2"), Outcomes);

        pendingBatch.Applied.Should().BeNull();
    }

    /// <summary>
    /// DotNext stores a proposer's context by log index. If another leader overwrites the entry at that index, the new
    /// entry is applied with the old proposer's context.
    /// </summary>
    [Fact]
    [Trait("Category", "Long")]
    [Trait("Subject", "Consensus")]
    public async Task Batch_WhoseEntryWasReplacedByAnotherLeader_GetsNoOutcome()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.PutKeysAsync(3);
        await cluster.WaitUntilInSyncAsync();
        var oldLeader = cluster.Leader;
        oldLeader.State.OnApplied = entry => (entry.Context as PendingBatch)?.RecordIfMatching(
            entry.Term, entry.Index, CreateBatch(Encoding.UTF8.GetString(entry.Payload)), Outcomes);
        var pendingBatch = CreatePendingBatch(oldLeader.Raft.LeadershipTerm, "lost=1");
        var lastIndex = oldLeader.Raft.LastIndex;

        cluster.SetIsolated(oldLeader, isIsolated: true);
        using var timeout = new CancellationTokenSource(TestWait.Timeout);
        // The next leader's first entry is empty and never reaches the state machine, so its second entry must be the
        // one that replaces the pending batch. To arrange that, put a filler entry before the batch.
        var fillerTask = oldLeader.Raft.ReplicateAsync("before=1"u8.ToArray(), oldLeader.Raft.LeadershipTerm, context: null, timeout.Token);
        await TestWait.UntilAsync(() => oldLeader.Raft.LastIndex == lastIndex + 1);
        var proposalTask = oldLeader.Raft.ReplicateAsync("lost=1"u8.ToArray(), oldLeader.Raft.LeadershipTerm, pendingBatch, timeout.Token);
        await TestWait.UntilAsync(() => oldLeader.Raft.LastIndex == lastIndex + 2);
        await TestWait.UntilAsync(() => cluster.Nodes.Any(node => node != oldLeader && node.Raft.IsLeader));
        var newLeader = cluster.Nodes.First(node => node != oldLeader && node.Raft.IsLeader);
        (await newLeader.PutAsync("won", "1")).Should().NotBeNull();
        cluster.SetIsolated(oldLeader, isIsolated: false);
        await TestWait.UntilAsync(() => oldLeader.State.Values.ContainsKey("won"));

        _ = await fillerTask;
        (await proposalTask).Should().NotBe(ReplicationOutcome.NotLeader, "the entry did reach the log");
        pendingBatch.Applied.Should().BeNull();
        oldLeader.State.Values.Should().NotContainKey("lost");
        oldLeader.State.AppliedEntries.Should().ContainSingle(entry => entry.Index == lastIndex + 2)
            .Which.Term.Should().Be(newLeader.Raft.LeadershipTerm, "the new leader's entry replaced the pending batch");
    }

    private static PendingBatch CreatePendingBatch(long term, string payload) => new(term, DeriveProposalId(payload));

    private static CommandBatch CreateBatch(string payload) =>
        new(0, [new StateMachine.Commands.Proposal(DeriveProposalId(payload), new MarkWorkersUnhealthy([]))]);

    private static Guid DeriveProposalId(string payload) => new(SHA256.HashData(Encoding.UTF8.GetBytes(payload)).AsSpan(0, 16));
}
