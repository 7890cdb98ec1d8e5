using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>A kind of scheduling that an operator paused. Changes in progress are finished; no new ones are planned.</summary>
/// <param name="Kind">What is paused.</param>
/// <param name="SinceUnixMs">When the pause began, by the cluster clock.</param>
/// <param name="Reason">The operator's comment; may be empty.</param>
public sealed record SchedulingPause(SchedulingKind Kind, long SinceUnixMs, CodedMessage Reason);
