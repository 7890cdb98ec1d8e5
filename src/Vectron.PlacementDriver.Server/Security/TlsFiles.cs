namespace Vectron.PlacementDriver.Server.Security;

/// <summary>The paths of a node's PEM files. The files are reloaded when they change.</summary>
/// <param name="Certificate">The node's certificate, followed by any intermediate certificates.</param>
/// <param name="Key">The certificate's private key, unencrypted.</param>
/// <param name="Authorities">The CAs that sign the certificates of nodes, workers, gateways and operators.</param>
internal sealed record TlsFiles(string Certificate, string Key, string Authorities);
