using Vectron.PlacementDriver.StateMachine.Commands;

namespace Vectron.PlacementDriver.Replication.Heartbeats;

/// <summary>The leader's answers to the steady heartbeats in a follower's batch.</summary>
/// <param name="Outcomes">One item for each proposal. It is null if the proposal has to go through the log.</param>
/// <param name="Index">The log index that the outcomes are based on.</param>
internal readonly record struct HeartbeatAnswers(CommandOutcome?[] Outcomes, long Index);
