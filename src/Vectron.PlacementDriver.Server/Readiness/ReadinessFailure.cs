namespace Vectron.PlacementDriver.Server.Readiness;

/// <summary>Why a node is not ready.</summary>
/// <param name="Reason">The full reason. It may name other nodes and their addresses.</param>
/// <param name="PublicReason">The reason that is shown to unauthenticated callers.</param>
internal sealed record ReadinessFailure(string Reason, string PublicReason)
{
    /// <summary>Creates a failure whose reason is safe to show to any caller.</summary>
    public ReadinessFailure(string reason)
        : this(reason, reason)
    {
    }
}
