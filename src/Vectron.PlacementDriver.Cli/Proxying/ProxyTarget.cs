using System.Net;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Proxying;

/// <summary>A node as HAProxy dials it.</summary>
/// <param name="NodeId">The node's id.</param>
/// <param name="Host">A host name or an IP address, without brackets.</param>
/// <param name="GrpcPort">The port that gets the clients' connections.</param>
/// <param name="HttpPort">The port of the health checks.</param>
internal sealed record ProxyTarget(ulong NodeId, string Host, int GrpcPort, int HttpPort)
{
    /// <summary>Whether the host is a name whose IP address may change.</summary>
    public bool HasDnsName => !IPAddress.TryParse(Host, out _) && !IsLoopback(Host);

    /// <summary>Whether the name resolves only through a hosts file or a search domain, which HAProxy uses only at its start.</summary>
    public bool IsUnknownToDns { get; init; }

    /// <summary>Whether the name resolves, but not to an IPv4 address.</summary>
    public bool HasOnlyIPv6 { get; init; }

    /// <summary>The name that a proxy with TLS requires in the node's certificate; by default the host.</summary>
    public string CertificateName { get; init; } =
        IPAddress.TryParse(Host, out var address) ? address.ToString() : Host.TrimEnd('.');

    /// <summary>Splits host:port; null if the address has no port, or its host is not safe.</summary>
    public static (string Host, int Port)? TrySplit(string address)
    {
        var (writtenHost, port) = AddressParser.Split(address);
        var host = writtenHost.Trim('[', ']');
        var hasPort = port > 0;
        return hasPort && IsSafeHost(host) ? (host, port) : null;
    }

    /// <summary>Whether a host has no character that means something in a configuration file.</summary>
    public static bool IsSafeHost(string host) => host.Length > 0
        && host.All(character => char.IsAsciiLetterOrDigit(character) || character is '.' or '-' or '_' or ':');

    /// <summary>Whether a host is localhost or a loopback address.</summary>
    public static bool IsLoopback(string host) => IPAddress.TryParse(host, out var address)
        ? IPAddress.IsLoopback(address)
        : host.Equals("localhost", StringComparison.OrdinalIgnoreCase);
}
