using System.Diagnostics.CodeAnalysis;
using System.Net;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.TextFormats;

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
    public bool IsWildcard => Host.Length == 0 || IsAnyAddress(ParseIpAddress());

    /// <summary>Whether only this machine can reach the address.</summary>
    public bool IsLoopback => ParseIpAddress() is { } address ? IPAddress.IsLoopback(address) : Host == "localhost";

    private bool HasHostName => ParseIpAddress() is null;

    /// <summary>Parses a <see cref="PeerAddress"/>, or a port on all interfaces, as in <c>:6001</c>.</summary>
    public static bool TryParse(string text, [NotNullWhen(true)] out HostPort? result)
    {
        if (PeerAddress.TryParse(text, out var address))
        {
            result = new HostPort(address.Host, address.Port);
            return true;
        }

        var (host, port) = AddressParser.Split(text);
        var isPortOnly = host.Length == 0 && port > 0;
        result = isPortOnly ? new HostPort(Host: "", port) : null;
        return isPortOnly;
    }

    /// <summary>Whether listeners on these two addresses could conflict.</summary>
    public bool Overlaps(HostPort other)
    {
        if (Port != other.Port)
        {
            return false;
        }

        if (Host == other.Host || IsWildcard || other.IsWildcard)
        {
            return true;
        }

        // A host name may resolve to any address.
        return HasHostName || other.HasHostName;
    }

    /// <inheritdoc/>
    public override string ToString() =>
        Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]:{Port}" : $"{Host}:{Port}";

    private static bool IsAnyAddress(IPAddress? address) =>
        IPAddress.Any.Equals(address) || IPAddress.IPv6Any.Equals(address);

    private IPAddress? ParseIpAddress() => IPAddress.TryParse(Host, out var address) ? address : null;
}
