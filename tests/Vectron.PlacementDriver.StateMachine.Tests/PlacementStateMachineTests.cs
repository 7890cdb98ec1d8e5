using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Idempotency;
using Vectron.PlacementDriver.StateMachine.Settings;

namespace Vectron.PlacementDriver.StateMachine.Tests;

public sealed class PlacementStateMachineTests
{
    private static readonly string RequestDigest = new('a', 64);
    private readonly TestCluster cluster = TestCluster.WithWorkers(3);

    [Fact]
    public void Apply_Batch_PublishesOneStateForAllCommands()
    {
        var before = cluster.Current;

        var outcomes = cluster.Apply(
        [
            new Proposal(Guid.Empty, new CreateCollection("a", 1, Distance.Cosine)),
            new Proposal(Guid.Empty, new CreateCollection("a", 1, Distance.Cosine)),
            new Proposal(Guid.Empty, new DeleteCollection("a")),
        ]);

        outcomes.Select(outcome => outcome.Reason).Should().Equal(null, RejectionReason.AlreadyExists, null);
        cluster.Current.Revision.Should().Be(before.Revision + 2, "a refused command changes nothing");
        cluster.Current.AppliedIndex.Should().Be(before.AppliedIndex + 1);
        before.Collections.Should().BeEmpty("a published state is immutable");
    }

    [Fact]
    public void Apply_ClockRunsBackwards_KeepsTheLatestTime()
    {
        var latestUnixMs = cluster.Current.ClockUnixMs;
        cluster.UnixMs = 5;

        cluster.SendHeartbeat(1);

        cluster.Current.ClockUnixMs.Should().Be(latestUnixMs);
        cluster.Worker(1).LastHeartbeatUnixMs.Should().Be(latestUnixMs);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Apply_EntryThatWasAppliedBefore_Throws(long index)
    {
        var machine = new PlacementStateMachine();
        var batch = new CommandBatch(1, [new Proposal(Guid.Empty, new DeleteCollection("a"))]);
        machine.Apply(batch, 1);

        FluentActions.Invoking(() => machine.Apply(batch, index)).Should().Throw<ArgumentOutOfRangeException>();
    }

    [Fact]
    public void Apply_RepeatedIdempotencyKey_ReturnsTheFirstOutcomeAndChangesNothing()
    {
        var key = new IdempotencyKey("k", RequestDigest);
        var first = cluster.Apply(TestCluster.Registration(9), key);
        var revision = cluster.Current.Revision;

        cluster.Apply(TestCluster.Registration(9), key).Should().Be(first);

        cluster.Current.Revision.Should().Be(revision);
    }

    [Fact]
    public void Apply_RepeatedKeyOfARefusedWrite_IsRefusedAgain()
    {
        var key = new IdempotencyKey("k", RequestDigest);
        var first = cluster.Apply(new DeleteCollection("a"), key);
        cluster.CreateCollection("a");

        cluster.Apply(new DeleteCollection("a"), key).Should().Be(first);

        cluster.Current.Collections.Should().ContainKey("a", "a retry gets the original outcome, even if the write would succeed now");
    }

    [Fact]
    public void Apply_KeyReusedForAnotherRequest_IsRefusedAndKeepsTheFirstOutcome()
    {
        cluster.Apply(new CreateCollection("a", 1, Distance.Cosine), new IdempotencyKey("k", RequestDigest));

        var other = cluster.Apply(new CreateCollection("b", 1, Distance.Cosine), new IdempotencyKey("k", new string('b', 64)));

        other.Reason.Should().Be(RejectionReason.InvalidArgument);
        other.Message.Should().Contain("'k'");
        cluster.Apply(new CreateCollection("a", 1, Distance.Cosine), new IdempotencyKey("k", RequestDigest)).IsAccepted.Should().BeTrue();
    }

    [Fact]
    public void Apply_RepeatedKeyWithinOneBatch_IsAppliedOnce()
    {
        var key = new IdempotencyKey("k", RequestDigest);
        var create = new CreateCollection("a", 1, Distance.Cosine);

        var outcomes = cluster.Apply([new Proposal(Guid.NewGuid(), create, key), new Proposal(Guid.NewGuid(), create, key)]);

        outcomes.Should().OnlyContain(outcome => outcome.IsAccepted);
    }

    [Fact]
    public void Apply_SameProposalIdTwice_AppliesBothCommands()
    {
        var create = new Proposal(Guid.NewGuid(), new CreateCollection("a", 1, Distance.Cosine));

        cluster.Apply([create, create])[1].Reason.Should().Be(RejectionReason.AlreadyExists);
    }

    [Fact]
    public void Apply_KeyOlderThanTheRetentionTime_IsForgotten()
    {
        var key = new IdempotencyKey("k", RequestDigest);
        cluster.Apply(new CreateCollection("a", 1, Distance.Cosine), key);
        cluster.UnixMs += 599_999;
        cluster.Apply(new CreateCollection("a", 1, Distance.Cosine), key).IsAccepted.Should().BeTrue();

        cluster.UnixMs += 1;

        cluster.Apply(new CreateCollection("a", 1, Distance.Cosine), key).Reason.Should().Be(RejectionReason.AlreadyExists);
    }

    [Fact]
    public void Apply_MoreKeysThanTheRetentionLimit_ForgetsTheOldestKey()
    {
        cluster.Apply(UpdateSettings.ForAll(new ClusterSettings { IdempotencyKeptKeys = 2 }));
        foreach (var name in new[] { "a", "b", "c" })
        {
            cluster.Apply(new CreateCollection(name, 1, Distance.Cosine), new IdempotencyKey(name, RequestDigest));
        }

        cluster.Current.Idempotency.KeysOldestFirst.Should().Equal("b", "c");
        cluster.Current.Idempotency.ByKey.Keys.Should().Equal("b", "c");
    }

    [Theory]
    [InlineData("")]
    [InlineData("has space")]
    [InlineData("ключ")]
    public void Apply_InvalidKey_IsRefused(string key)
    {
        cluster.Apply(new CreateCollection("a", 1, Distance.Cosine), new IdempotencyKey(key, RequestDigest)).Reason
            .Should().Be(RejectionReason.InvalidArgument);

        cluster.Current.Collections.Should().BeEmpty();
        cluster.Current.Idempotency.KeysOldestFirst.Should().BeEmpty();
    }

    [Fact]
    public void Validate_KeyLongerThanTheMaximum_ReturnsAnError()
    {
        IdempotencyKey CreateKey(int length) => new(new string('k', length), RequestDigest);

        CreateKey(IdempotencyKey.MaxLength).Validate().Should().BeNull();
        CreateKey(IdempotencyKey.MaxLength + 1).Validate().Should().NotBeNull();
    }
}
