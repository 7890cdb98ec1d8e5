using System.Security.Cryptography;
using System.Text;

namespace Vectron.PlacementDriver.Testing.Processes;

/// <summary>Three real processes with TLS, plus an operator's certificate and token for calling them.</summary>
public sealed class SecureCluster : IAsyncDisposable
{
    private readonly string dataDirectory = Directory.CreateTempSubdirectory("vectron-pd-").FullName;

    private SecureCluster(IReadOnlyDictionary<ulong, string> certificateNamesByNodeId, string logLevel, string[] flags)
    {
        var operatorCertificate = Authority.IssueCertificate("vectron://7/operator/anna");
        Authority.IssueCertificateFiles("anna", "vectron://7/operator/anna");
        Authority.WriteFile("tokens", $"operator tom {Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(OperatorToken)))}\n");
        Authority.WriteFile("token", OperatorToken + "\n");
        var addresses = certificateNamesByNodeId.Keys.ToDictionary(
            id => id,
            _ => new NodeAddresses($"localhost:{FreePorts.Take()}", $"localhost:{FreePorts.Take()}", $"localhost:{FreePorts.Take()}"));
        var members = string.Join(',', addresses.Select(node => $"{node.Key}:{node.Value.Raft}"));
        Nodes = [.. addresses.Select(node =>
        {
            var (certificate, key) = Authority.IssueCertificateFiles($"node-{node.Key}", certificateNamesByNodeId[node.Key]);
            // Take each node's cluster id from its certificate.
            var cluster = new Uri(certificateNamesByNodeId[node.Key]).Host;
            return new DriverProcess(
                node.Key,
                node.Value,
                [
                    "-node-id", $"{node.Key}", "-cluster-id", cluster, "-initial-members", members,
                    "-data-dir", Path.Combine(dataDirectory, cluster), "-grpc-addr", node.Value.Grpc, "-raft-addr", node.Value.Raft,
                    "-http-addr", node.Value.Http, "-tls-cert", certificate, "-tls-key", key, "-tls-ca", Authority.CertificatePath,
                    "-auth-tokens", Path.Combine(Authority.Directory, "tokens"), "-log-level", logLevel, "-log-format", "text",
                    .. flags,
                ],
                createTlsHandler: () => Authority.CreateHttpHandler(operatorCertificate));
        })];
    }

    public string OperatorToken { get; } = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(32));

    public TestAuthority Authority { get; } = TestAuthority.Create();

    public IReadOnlyList<DriverProcess> Nodes { get; }

    /// <summary>Starts nodes 1 to 3 of cluster 7.</summary>
    /// <param name="logLevel">The nodes' log level.</param>
    /// <param name="thirdCertificateName">The name in the third node's certificate.</param>
    /// <param name="flags">Further flags of each node.</param>
    public static SecureCluster Start(
        string logLevel = "info", string thirdCertificateName = "vectron://7/peer/3", string[]? flags = null)
    {
        var cluster = new SecureCluster(
            new SortedDictionary<ulong, string>
            {
                [1] = "vectron://7/peer/1",
                [2] = "vectron://7/peer/2",
                [3] = thirdCertificateName,
            },
            logLevel,
            flags ?? []);
        foreach (var node in cluster.Nodes)
        {
            node.Start();
        }

        return cluster;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in Nodes)
        {
            await node.DisposeAsync();
        }

        await Authority.DisposeAsync();
        Directory.Delete(dataDirectory, recursive: true);
    }
}
