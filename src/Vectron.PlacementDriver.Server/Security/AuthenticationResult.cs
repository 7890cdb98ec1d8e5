namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// The result of checking a certificate or token: an identity, or the reason why authentication failed.
/// </summary>
internal sealed record AuthenticationResult
{
    /// <summary>The result for a caller with neither a certificate nor a token.</summary>
    public static readonly AuthenticationResult Anonymous = new() { Reason = "neither a client certificate nor a bearer token was presented" };

    private AuthenticationResult()
    {
    }

    /// <summary>The caller; null if authentication failed.</summary>
    public Identity? Identity { get; private init; }

    /// <summary>Why authentication failed.</summary>
    public string Reason { get; private init; } = "";

    /// <summary>Creates a successful result.</summary>
    public static AuthenticationResult Proven(Identity identity) => new() { Identity = identity };

    /// <summary>Creates a failed result.</summary>
    /// <param name="reason">Describes what the caller presented. It must not contain a secret.</param>
    public static AuthenticationResult Refused(string reason) => new() { Reason = reason };
}
