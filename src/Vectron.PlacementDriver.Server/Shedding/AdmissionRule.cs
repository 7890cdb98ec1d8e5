namespace Vectron.PlacementDriver.Server.Shedding;

/// <summary>How a call is admitted under overload.</summary>
/// <param name="Limiter">The limiter that counts the call.</param>
/// <param name="IsBulk">Whether the call can be retried later, and is therefore refused first.</param>
internal sealed record AdmissionRule(AdmissionLimiter Limiter, bool IsBulk);
