using System.Net;
using System.Security.Cryptography.X509Certificates;

namespace Vectron.PlacementDriver.Testing.Processes;

/// <summary>The certificates of cluster 1, for its nodes, its proxies and an operator.</summary>
public sealed class ClusterTls : IAsyncDisposable
{
    private const string Operator = "operator/anna";

    private readonly TestAuthority authority = TestAuthority.Create();

    public ClusterTls() => OperatorFiles = authority.IssueCertificateFiles("operator", ToUri(Operator));

    /// <summary>The path of the authority's certificate.</summary>
    public string CaFile => authority.CertificatePath;

    /// <summary>The paths of the operator's certificate and key.</summary>
    public (string Certificate, string Key) OperatorFiles { get; }

    /// <summary>The operator's arguments for <c>vectron-pd</c>.</summary>
    public string[] CliArguments => ["--ca", CaFile, "--cert", OperatorFiles.Certificate, "--key", OperatorFiles.Key];

    /// <summary>Issues a node's certificate, and returns the flags that make the node use it.</summary>
    public string[] CreateNodeArguments(ulong nodeId, NodeAddresses addresses)
    {
        var address = IPEndPoint.Parse(addresses.Grpc).Address;
        var file = WritePem($"peer/{nodeId}", address);
        return ["-tls-cert", file, "-tls-key", file, "-tls-ca", CaFile];
    }

    /// <summary>Issues a proxy's certificate, and returns the arguments for <c>haproxy-config</c>.</summary>
    public string[] CreateProxyArguments(string identity) => ["--proxy-cert", WritePem(identity), "--proxy-ca", CaFile];

    /// <summary>Issues a certificate for an identity such as <c>gateway/edge</c>, and writes it with its key.</summary>
    /// <returns>The file's path.</returns>
    public string WritePem(string identity, IPAddress? address = null)
    {
        // HAProxy matches only DNS names, so the address is one of those too.
        var host = address?.ToString() ?? "localhost";
        using var certificate = authority.IssueCertificate(ToUri(identity), host: host, address: address);
        using var key = certificate.GetECDsaPrivateKey()!;
        var text = $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n";
        return authority.WriteFile($"{Guid.NewGuid():N}.pem", text);
    }

    /// <summary>Creates an HTTP handler with the operator's certificate.</summary>
    public SocketsHttpHandler CreateOperatorHandler() => CreateHandler(Operator);

    /// <summary>Creates an HTTP handler with a new certificate for an identity.</summary>
    public SocketsHttpHandler CreateHandler(string identity, DateTimeOffset? notAfter = null) =>
        authority.CreateHttpHandler(authority.IssueCertificate(ToUri(identity), notAfter));

    public ValueTask DisposeAsync() => authority.DisposeAsync();

    private static string ToUri(string identity) => $"vectron://1/{identity}";
}
