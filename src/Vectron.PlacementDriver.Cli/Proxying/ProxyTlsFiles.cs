namespace Vectron.PlacementDriver.Cli.Proxying;

/// <summary>The files with which a proxy adds TLS. The paths are those on the proxy's machine.</summary>
/// <param name="Certificate">The client's certificate, in PEM form.</param>
/// <param name="Ca">The authorities that issue the nodes' certificates, in PEM form.</param>
internal sealed record ProxyTlsFiles(string Certificate, string Ca)
{
    /// <summary>Whether the certificate is named like <c>tls.crt</c>, whose key may be in <c>tls.key</c>.</summary>
    public bool MayHaveKeyFile => Certificate.EndsWith(".crt", StringComparison.Ordinal);
}
