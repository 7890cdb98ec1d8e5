using FluentAssertions.Primitives;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.Testing.States;

/// <summary>Lets tests compare coded messages by their rendered text.</summary>
internal static class CodedMessageAssertions
{
    public static void ShouldBeRejected(this CommandOutcome outcome, RejectionReason reason, string message)
    {
        outcome.Reason.Should().Be(reason);
        outcome.Message.Should().Be(message);
    }

    public static StringAssertions Should(this CodedMessage? message) => (message?.ToString()).Should();
}
