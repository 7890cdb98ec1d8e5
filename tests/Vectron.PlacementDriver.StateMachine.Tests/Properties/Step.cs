namespace Vectron.PlacementDriver.StateMachine.Tests.Properties;

/// <summary>
/// Builds the command for one random event in a cluster. A step receives the current state so that it can build a
/// plausible command. Some steps deliberately build false worker reports.
/// </summary>
internal delegate Command Step(PlacementSnapshot state);
