using System.Diagnostics.CodeAnalysis;
using System.Net;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>
/// A host and a port. The host is a DNS name (in lower case, and not resolved), an IPv4 address or an IPv6 address.
/// </summary>
/// <param name="Host">The host, without IPv6 brackets. An empty host means all interfaces.</param>
/// <param name="Port">The port, from 1 to 65,535. Tests use 0 to let the operating system choose.</param>
internal sealed record HostPort(string Host, int Port)
{
    /// <summary>Describes the format that <see cref="TryParse"/> accepts, for error messages.</summary>
    public const string FormatDescription = "host:port with a port from 1 to 65535, IPv6 addresses in brackets";

    /// <summary>Whether this is a wildcard address, which clients cannot connect to.</summary>
    public bool IsWildcard => Host.Length == 0
        || (IPAddress.TryParse(Host, out var address) && (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any)));

    /// <summary>Whether only this machine can reach the address.</summary>
    public bool IsLoopback => Host == "localhost" || (IPAddress.TryParse(Host, out var address) && IPAddress.IsLoopback(address));

    /// <summary>Parses a <see cref="PeerAddress"/>, or a port on all interfaces, as in <c>:6001</c>.</summary>
    public static bool TryParse(string text, [NotNullWhen(true)] out HostPort? result)
    {
        result = PeerAddress.TryParse(text, out var address) ? new HostPort(address.Host, address.Port)
            : AddressParser.Split(text) is ("", > 0 and var port) ? new HostPort("", port)
            : null;
        return result is not null;
    }

    /// <summary>Whether listeners on these two addresses could conflict.</summary>
    public bool Overlaps(HostPort other) => Port == other.Port
        && (Host == other.Host || IsWildcard || other.IsWildcard || !IsIpAddress(Host) || !IsIpAddress(other.Host));

    /// <inheritdoc/>
    public override string ToString() =>
        Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]:{Port}" : $"{Host}:{Port}";

    private static bool IsIpAddress(string host) => IPAddress.TryParse(host, out _);
}
