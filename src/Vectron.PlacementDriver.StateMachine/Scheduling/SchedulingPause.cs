using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.StateMachine.Scheduling;

/// <summary>
/// An operator's pause of one kind of scheduling. Changes that have already started continue to the end, but no new
/// ones are planned.
/// </summary>
/// <param name="Kind">What is paused.</param>
/// <param name="SinceUnixMs">When the pause began, by the cluster clock.</param>
/// <param name="Reason">The operator's comment; may be empty.</param>
public sealed record SchedulingPause(SchedulingKind Kind, long SinceUnixMs, CodedMessage Reason);
