namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// The result of checking a certificate or token: an identity, or the reason why authentication failed.
/// </summary>
internal sealed record AuthenticationResult
{
    /// <summary>The result for a caller with neither a certificate nor a token.</summary>
    public static readonly AuthenticationResult Anonymous = new() { FailureReason = "neither a client certificate nor a bearer token was presented" };

    private AuthenticationResult()
    {
    }

    /// <summary>The caller; null if authentication failed.</summary>
    public Identity? Identity => Credential?.Holder;

    /// <summary>What the caller has presented; null if authentication failed.</summary>
    public Credential? Credential { get; private init; }

    /// <summary>The name in a refused certificate. Anyone can forge it, so it is only for messages.</summary>
    public Identity? ClaimedIdentity { get; init; }

    /// <summary>Why authentication failed.</summary>
    public string FailureReason { get; private init; } = "";

    /// <summary>The caller's certificate, if it was accepted, or refused only because it has expired.</summary>
    public SignedCertificate? Certificate { get; init; }

    /// <summary>When the caller's certificate or one of its issuers expires, whichever is first.</summary>
    public DateTimeOffset NotAfter => Certificate?.NotAfter ?? DateTimeOffset.MaxValue;

    /// <summary>Creates a successful result.</summary>
    public static AuthenticationResult Success(Credential credential) => new() { Credential = credential };

    /// <summary>Creates a failed result.</summary>
    /// <param name="reason">Why the caller's certificate or token was refused. Must not contain a secret.</param>
    public static AuthenticationResult Failure(string reason) => new() { FailureReason = reason };
}
