using System.Security.Cryptography;
using System.Text;

namespace Vectron.PlacementDriver.Cli.Proxying;

/// <summary>Everything but the nodes that a proxy's configuration depends on.</summary>
/// <param name="ListenAddress">The host:port that clients dial.</param>
internal sealed record ProxyOptions(string ListenAddress)
{
    /// <summary>The user and group that HAProxy switches to; null to stay with those that start it.</summary>
    public string? User { get; init; }

    /// <summary>The kind of program that dials the proxy.</summary>
    public ProxyClient Client { get; init; }

    /// <summary>The files with which the proxy adds TLS; null if it passes connections through unchanged.</summary>
    public ProxyTlsFiles? TlsFiles { get; init; }

    /// <summary>Whether the health checks use TLS.</summary>
    public bool ChecksUseTls { get; init; }

    /// <summary>The address at which a gateway's proxy that adds TLS connects to itself.</summary>
    /// <remarks>
    /// It has the clients' port, so that it needs no second one, and a loopback address from 127.128.0.0 on. That is a
    /// hash of <see cref="ListenAddress"/>, so it differs between the proxies of a host, and stays over a reload.
    /// A Unix socket would need a writable folder, and HAProxy 2.6 loses an abstract socket when a reload fails.
    /// </remarks>
    public string InternalAddress
    {
        get
        {
            var hash = SHA256.HashData(Encoding.UTF8.GetBytes(ListenAddress));
            var port = ListenAddress[(ListenAddress.LastIndexOf(':') + 1)..];

            // The second number stays below 255, because 127.255.255.255 is the broadcast address.
            return $"127.{128 + (hash[0] % 127)}.{hash[1]}.{hash[2]}:{port}";
        }
    }
}
