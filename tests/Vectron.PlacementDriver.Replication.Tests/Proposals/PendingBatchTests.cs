using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Workers.Liveness;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Proposals;

/// <summary>A proposer accepts only the outcomes of its own entry.</summary>
public sealed class PendingBatchTests
{
    private static readonly ImmutableArray<CommandOutcome> Outcomes = [CommandOutcome.Accepted(5)];

    [Fact]
    public void Offer_OfTheProposedEntry_IsAccepted()
    {
        var pending = PendingFor(term: 3, "a=1");

        pending.Offer(3, 17, BatchOf("a=1"), Outcomes);

        pending.Applied!.Index.Should().Be(17);
        pending.Applied.Outcomes.Should().Equal(Outcomes);
    }

    [Fact]
    public void Offer_OfTheSameProposalInALaterTerm_IsIgnored()
    {
        var pending = PendingFor(term: 3, "a=1");

        pending.Offer(4, 17, BatchOf("a=1"), Outcomes);

        pending.Applied.Should().BeNull();
    }

    [Fact]
    public void Offer_OfAnotherProposal_IsIgnored()
    {
        var pending = PendingFor(term: 3, "a=1");

        pending.Offer(3, 17, BatchOf("b=2"), Outcomes);

        pending.Applied.Should().BeNull();
    }

    /// <summary>
    /// DotNext stores a proposer's context by log index. If another leader's entry replaces that index, the new entry
    /// is applied with the old proposer's context.
    /// </summary>
    [Fact]
    public async Task Batch_WhoseEntryWasReplacedByAnotherLeader_GetsNoOutcome()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.PutAsync(3);
        await cluster.WaitUntilInSyncAsync();
        var oldLeader = cluster.Leader;
        oldLeader.State.OnApplied = entry => (entry.Context as PendingBatch)?.Offer(
            entry.Term, entry.Index, BatchOf(Encoding.UTF8.GetString(entry.Payload)), Outcomes);
        var pending = PendingFor(oldLeader.Raft.LeadershipTerm, "lost=1");
        var last = oldLeader.Raft.LastIndex;

        cluster.SetIsolated(oldLeader, isolated: true);
        using var limit = new CancellationTokenSource(Until.Limit);
        // The next leader's first entry is empty and never reaches the state. Add a filler entry, so that the next
        // leader's second entry replaces our batch.
        var filler = oldLeader.Raft.ReplicateAsync("before=1"u8.ToArray(), oldLeader.Raft.LeadershipTerm, context: null, limit.Token);
        await Until.True(() => oldLeader.Raft.LastIndex == last + 1);
        var proposed = oldLeader.Raft.ReplicateAsync("lost=1"u8.ToArray(), oldLeader.Raft.LeadershipTerm, pending, limit.Token);
        await Until.True(() => oldLeader.Raft.LastIndex == last + 2);
        await Until.True(() => cluster.Nodes.Any(node => node != oldLeader && node.Raft.IsLeader));
        var newLeader = cluster.Nodes.First(node => node != oldLeader && node.Raft.IsLeader);
        (await newLeader.PutAsync("won", "1")).Should().NotBeNull();
        cluster.SetIsolated(oldLeader, isolated: false);
        await Until.True(() => oldLeader.State.Values.ContainsKey("won"));

        _ = await filler;
        (await proposed).Should().NotBe(ReplicationOutcome.NotLeader, "the entry did reach the log");
        pending.Applied.Should().BeNull();
        oldLeader.State.Values.Should().NotContainKey("lost");
        oldLeader.State.Applied.Should().ContainSingle(entry => entry.Index == last + 2)
            .Which.Term.Should().Be(newLeader.Raft.LeadershipTerm, "another leader's entry replaced ours");
    }

    private static PendingBatch PendingFor(long term, string payload) => new(term, IdOf(payload));

    private static CommandBatch BatchOf(string payload) =>
        new(0, [new Domain.Proposal(IdOf(payload), new MarkWorkersUnhealthy([]))]);

    private static Guid IdOf(string payload) => new(SHA256.HashData(Encoding.UTF8.GetBytes(payload)).AsSpan(0, 16));
}
