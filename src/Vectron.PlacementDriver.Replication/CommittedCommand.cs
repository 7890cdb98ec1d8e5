using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Replication;

/// <summary>A command that was committed and applied.</summary>
/// <param name="Outcome">The command's outcome.</param>
/// <param name="Snapshot">A state of this node that includes the command's effects.</param>
public readonly record struct CommittedCommand(CommandOutcome Outcome, PlacementSnapshot Snapshot);
