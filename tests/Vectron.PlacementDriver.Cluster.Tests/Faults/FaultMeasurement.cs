namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>The measurements for one injected fault.</summary>
/// <param name="Fault">The fault's name.</param>
/// <param name="Seconds">How long the fault lasted.</param>
/// <param name="RateBefore">Answered calls per second before the fault.</param>
/// <param name="RateDuring">Answered calls per second during the fault.</param>
/// <param name="WritableAfterMs">
/// The time from the end of the fault to the next acknowledged write, in milliseconds.
/// </param>
internal sealed record FaultMeasurement(string Fault, double Seconds, double RateBefore, double RateDuring, double WritableAfterMs);
