using Vectron.PlacementDriver.Server.Security;

namespace Vectron.PlacementDriver.Server.Defences.Shedding;

/// <summary>How a call is admitted under overload.</summary>
/// <param name="Limiter">The limiter that counts the call.</param>
/// <param name="MinShare">A connection may always have this many calls of the limiter's kind in flight.</param>
internal sealed record AdmissionRule(AdmissionLimiter Limiter, int MinShare)
{
    /// <summary>Whether this is a bulk operation. Such calls can wait, so they are refused first.</summary>
    public bool IsBulk { get; init; }

    /// <summary>Whether a refusal could make a worker look silent.</summary>
    public bool IsHeartbeat { get; init; }

    /// <summary>Whether the limiter counts writes.</summary>
    public bool IsWrite { get; init; }

    /// <summary>Returns the counter of the call's connection; null if it has none.</summary>
    public CallCounter? FindCounter(HttpContext context)
    {
        var connection = ClientConnection.Of(context);
        return IsWrite ? connection?.Writes : connection?.Reads;
    }

    /// <summary>Counts a refusal and returns its status; null if the call is admitted.</summary>
    /// <param name="connectionCalls">The calls that the caller's connection has in flight.</param>
    public EncodedStatus? Refuse(int connectionCalls)
    {
        var isWithinShare = connectionCalls < Math.Max(MinShare, Limiter.FairShare);
        return isWithinShare && !IsBulk ? null : Limiter.RefuseIfOverLimit(IsBulk);
    }
}
