using Vectron.PlacementDriver.Server.Security;

namespace Vectron.PlacementDriver.Testing;

/// <summary>Starts an in-process server with TLS, for tests that cannot see the server's options.</summary>
public static class SecureListener
{
    /// <summary>Starts it with <c>node-1.pem</c>, <c>ca.pem</c> and <c>tokens</c> of a directory.</summary>
    public static Task<RunningServer> StartAsync(
        InMemoryReplicationHost replication, TimeProvider time, string directory)
    {
        var nodeFile = Path.Combine(directory, "node-1.pem");
        return RunningServer.StartAsync(replication, time, mapPeerEndpoints: null, options => options with
        {
            Tls = new TlsFiles(nodeFile, nodeFile, Path.Combine(directory, "ca.pem")),
            AuthTokensFile = Path.Combine(directory, "tokens"),
        });
    }
}
