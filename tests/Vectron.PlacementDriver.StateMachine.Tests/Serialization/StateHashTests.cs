using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Tests.Serialization;

public sealed class StateHashTests
{
    private static readonly PlacementSnapshot State = SampleSnapshot.WithCodedMessages;

    [Fact]
    public void StateHash_AtFeatureLevel1_IsTheHashOfTheWholeSnapshot() =>
        StateHash.Of(SampleSnapshot.FullyPopulated).Should().Be(new StateHash(1, SnapshotCodec.ComputeHash(SampleSnapshot.FullyPopulated)));

    [Fact]
    public void StateHash_OnlyMessagesDiffer_IsTheSame()
    {
        var shard = State.Shards[1];
        var reworded = State with
        {
            History = HistoryLedger.Empty,
            SettingsHistory = [],
            Shards = State.Shards.SetItems([new(1, shard with { PlacementReason = CodedMessage.FromText("other words") })]),
            Freeze = State.Freeze! with { Reason = CodedMessage.FromText("other words") },
            Idempotency = State.Idempotency with
            {
                ByKey = State.Idempotency.ByKey.SetItem("key-5", State.Idempotency.ByKey["key-5"] with
                {
                    Outcome = CommandOutcome.Rejected(RejectionReason.FailedPrecondition, "other words"),
                }),
            },
        };

        StateHash.Of(reworded).Should().Be(StateHash.Of(State)).And.Match<StateHash>(hash => hash.Version == 2);
        SnapshotCodec.ComputeHash(reworded).Should().NotBe(SnapshotCodec.ComputeHash(State));
    }

    [Fact]
    public void StateHash_WhenNonMessageDataChanges_IsDifferent()
    {
        var shard = State.Shards[1];
        PlacementSnapshot[] changedStates =
        [
            State with { AssignmentsEpoch = State.AssignmentsEpoch + 1 },
            State with { Freeze = null },
            State with { Shards = State.Shards.SetItems([new(1, shard with { Epoch = shard.Epoch + 1 })]) },
            State with
            {
                Idempotency = State.Idempotency with
                {
                    ByKey = State.Idempotency.ByKey.SetItem(
                        "key-5", State.Idempotency.ByKey["key-5"] with { Outcome = CommandOutcome.Accepted(1) }),
                },
            },
        ];

        changedStates.Select(StateHash.Of).Append(StateHash.Of(State)).Should().OnlyHaveUniqueItems();
    }
}
