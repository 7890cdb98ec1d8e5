namespace Vectron.PlacementDriver.Client;

/// <summary>
/// How a client identifies itself and verifies the driver. The PEM files are read again for each new connection, so
/// they may be replaced at any time. When security is configured, addresses without a scheme use https.
/// </summary>
public sealed record ClientSecurity
{
    /// <summary>
    /// The PEM file with the certificates of the CAs that sign the driver's certificate. The driver's certificate must
    /// also match the host name that the client connects to.
    /// </summary>
    public required string CaFile { get; init; }

    /// <summary>
    /// The PEM file with the client's certificate, followed by any intermediate certificates, or null to connect without
    /// one. The client's cluster and role come from a URI in the certificate's Subject Alternative Name.
    /// Set this together with <see cref="KeyFile"/>.
    /// </summary>
    public string? CertificateFile { get; init; }

    /// <summary>The PEM file with the certificate's unencrypted private key; null if there is no certificate.</summary>
    public string? KeyFile { get; init; }

    /// <summary>
    /// A file with a bearer token to send with each call, or null. If set, the client is identified by the token,
    /// not by its certificate. The token is cached for five seconds, and then the file is read again.
    /// </summary>
    public string? TokenFile { get; init; }
}
