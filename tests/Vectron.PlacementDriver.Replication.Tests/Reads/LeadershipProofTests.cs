using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Tests.Raft;
using Vectron.PlacementDriver.Replication.Transport;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Replication.Tests.Reads;

/// <summary>A leader may serve a read only if a majority has entered no newer term. Node 1 leads in term 5.</summary>
public sealed class LeadershipProofTests
{
    private const long Term = 5;
    private const long NoAnswer = -1;
    private const long CommitIndex = 42;

    private readonly FakeRaftEngine engine = new() { Term = Term, LeadershipTerm = Term };

    [Theory]
    [InlineData(Term, NoAnswer)]
    [InlineData(Term - 1, NoAnswer)]
    [InlineData(Term + 1, Term)]
    [InlineData(Term + 1, NoAnswer, Term, Term)]
    public async Task Read_WithAMajorityInNoNewerTerm_GetsTheCommitIndex(params long[] otherTerms) =>
        (await TryOneRoundAsync(witness: default, otherTerms)).Should().Be(CommitIndex);

    [Theory]
    [InlineData(Term + 1, Term + 1)]
    [InlineData(Term + 1, NoAnswer)]
    [InlineData(NoAnswer, NoAnswer)]
    [InlineData(Term, Term + 1, Term + 1)]
    [InlineData(Term, Term + 1, Term + 1, NoAnswer)]
    public async Task Read_WithoutSuchAMajority_GetsNoIndex(params long[] otherTerms) =>
        (await TryOneRoundAsync(witness: default, otherTerms)).Should().BeNull();

    [Theory]
    [InlineData(2, Term, CommitIndex)]
    [InlineData(2, Term + 1, null)]
    [InlineData(9, Term, null)]
    public async Task Witness_CountsOnlyAsAMemberInTheLeadersTerm(ulong nodeId, long term, long? expected) =>
        (await TryOneRoundAsync(new TermWitness(nodeId, term), NoAnswer, NoAnswer)).Should().Be(expected);

    [Fact]
    public async Task Witness_CountsOnlyOnce() =>
        (await TryOneRoundAsync(new TermWitness(2, Term), Term, NoAnswer, NoAnswer)).Should().BeNull();

    [Fact]
    public async Task Read_WhileTheLeaderItselfEntersANewerTerm_GetsNoIndex()
    {
        engine.BeforeCommitIndexRead = () => engine.Term = Term + 1;

        (await TryOneRoundAsync(witness: default, Term, Term)).Should().BeNull();
    }

    // The members answer at once, and the clock stands still. So the leadership ends after exactly one round.
    private async Task<long?> TryOneRoundAsync(TermWitness witness, params long[] otherTerms)
    {
        using var leadership = new CancellationTokenSource();
        var others = otherTerms.Select((term, position) => new MemberInTerm((ulong)position + 2, term));
        engine.VotingMembers = [new FakeLocalMember(), .. others];
        engine.LeadershipToken = leadership.Token;
        await engine.CommitAsync(CommitIndex, CancellationToken.None);
        var proof = new LeadershipProof(engine, localNodeId: 1, new FakeTimeProvider());

        var read = proof.GetReadIndexAsync(witness, CancellationToken.None).AsTask();
        await leadership.CancelAsync();
        return await read.WaitAsync(Eventually.Limit);
    }

    private sealed class MemberInTerm(ulong nodeId, long term) : IVotingMember
    {
        public ulong NodeId => nodeId;

        public bool IsRemote => true;

        public FollowerReplicator? Replicator => null;

        public Task<long?> RequestTermAsync() => Task.FromResult<long?>(term == NoAnswer ? null : term);
    }
}
