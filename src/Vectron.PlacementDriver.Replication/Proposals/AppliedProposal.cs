using Vectron.PlacementDriver.StateMachine.Commands;

namespace Vectron.PlacementDriver.Replication.Proposals;

/// <summary>The result of a proposal.</summary>
/// <param name="Outcome">The outcome that the state machine returned.</param>
/// <param name="Index">The log index at which the proposal was applied.</param>
internal readonly record struct AppliedProposal(CommandOutcome Outcome, long Index);
