using System.Net;

namespace Vectron.PlacementDriver.Cli.Proxying;

/// <summary>A node as HAProxy dials it.</summary>
/// <param name="NodeId">The node's id.</param>
/// <param name="Host">A host name or an IP address, without brackets.</param>
/// <param name="GrpcPort">The port that gets the clients' connections.</param>
/// <param name="HttpPort">The port of the health checks.</param>
internal sealed record ProxyTarget(ulong NodeId, string Host, int GrpcPort, int HttpPort)
{
    /// <summary>Whether the host is a name whose IP address may change.</summary>
    public bool HasDnsName => !IPAddress.TryParse(Host, out _) && !Host.Equals("localhost", StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether the name resolves only through a hosts file or a search domain, which HAProxy uses only at its start.</summary>
    public bool IsUnknownToDns { get; init; }
}
