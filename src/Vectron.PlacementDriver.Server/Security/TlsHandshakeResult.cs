namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// The result of checking the client certificate during the handshake. Stored as a feature of the connection. A
/// connection lacks this feature if TLS is off.
/// </summary>
/// <param name="AuthenticationResult">The client's identity, or the reason why authentication failed.</param>
/// <param name="Credentials">The credentials that the certificate was checked against.</param>
/// <param name="NotAfter">Until when the connection may be used with this identity.</param>
internal sealed record TlsHandshakeResult(
    AuthenticationResult AuthenticationResult, CredentialSet Credentials, DateTimeOffset NotAfter);
