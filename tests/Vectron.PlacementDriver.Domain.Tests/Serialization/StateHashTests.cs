using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Serialization;

namespace Vectron.PlacementDriver.Domain.Tests.Serialization;

public sealed class StateHashTests
{
    private static readonly PlacementSnapshot State = SampleSnapshot.WithCodedMessages;

    [Fact]
    public void Of_StateAtLevel1_IsTheHashOfTheWholeSnapshot() =>
        StateHash.Of(SampleSnapshot.Whole).Should().Be(new StateHash(1, SnapshotCodec.Hash(SampleSnapshot.Whole)));

    [Fact]
    public void Of_StateThatDiffersOnlyInMessages_IsTheSame()
    {
        var shard = State.Shards[1];
        var reworded = State with
        {
            History = HistoryLedger.Empty,
            SettingsHistory = [],
            Shards = State.Shards.SetItems([new(1, shard with { PlacementReason = CodedMessage.OfText("other words") })]),
            Freeze = State.Freeze! with { Reason = CodedMessage.OfText("other words") },
            Idempotency = State.Idempotency with
            {
                ByKey = State.Idempotency.ByKey.SetItem("key-5", State.Idempotency.ByKey["key-5"] with
                {
                    Outcome = CommandOutcome.Rejected(RejectionReason.FailedPrecondition, "other words"),
                }),
            },
        };

        StateHash.Of(reworded).Should().Be(StateHash.Of(State)).And.Match<StateHash>(hash => hash.Version == 2);
        SnapshotCodec.Hash(reworded).Should().NotBe(SnapshotCodec.Hash(State));
    }

    [Fact]
    public void Of_AnyOtherChange_IsDifferent()
    {
        var shard = State.Shards[1];
        PlacementSnapshot[] others =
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

        others.Select(StateHash.Of).Append(StateHash.Of(State)).Should().OnlyHaveUniqueItems();
    }
}
