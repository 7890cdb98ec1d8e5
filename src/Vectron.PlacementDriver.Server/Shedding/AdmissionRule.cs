namespace Vectron.PlacementDriver.Server.Shedding;

/// <summary>How a call is admitted under overload.</summary>
/// <param name="Limiter">The limiter that counts the call.</param>
/// <param name="IsBulk">Whether this is a bulk operation. Such calls can wait, so they are refused first.</param>
internal sealed record AdmissionRule(AdmissionLimiter Limiter, bool IsBulk);
