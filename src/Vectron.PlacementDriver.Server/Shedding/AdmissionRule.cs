namespace Vectron.PlacementDriver.Server.Shedding;

/// <summary>How a call is admitted under overload.</summary>
/// <param name="Limiter">The limiter that counts the call.</param>
/// <param name="IsBulk">Whether this is a bulk operation. Such calls can wait, so they are refused first.</param>
/// <param name="IsHeartbeat">Whether a refusal could make a worker look silent.</param>
internal sealed record AdmissionRule(AdmissionLimiter Limiter, bool IsBulk, bool IsHeartbeat = false);
