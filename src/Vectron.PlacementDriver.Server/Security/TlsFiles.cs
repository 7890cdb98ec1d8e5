namespace Vectron.PlacementDriver.Server.Security;

/// <summary>The PEM files with a node's certificate, read again when they change.</summary>
/// <param name="Certificate">The node's certificate, followed by any intermediate certificates.</param>
/// <param name="Key">The certificate's private key, unencrypted.</param>
/// <param name="Authorities">The authorities that sign the certificates of nodes, workers, gateways and operators.</param>
internal sealed record TlsFiles(string Certificate, string Key, string Authorities);
