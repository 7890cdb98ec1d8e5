using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Net;
using System.Net.Sockets;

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

    // RFC 1035 section 2.3.4.
    private const int MaxNameLength = 253;

    /// <summary>Whether this is a wildcard address, which clients cannot connect to.</summary>
    public bool IsWildcard => Host.Length == 0
        || (IPAddress.TryParse(Host, out var address) && (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any)));

    /// <summary>Whether only this machine can reach the address.</summary>
    public bool IsLoopback => Host == "localhost" || (IPAddress.TryParse(Host, out var address) && IPAddress.IsLoopback(address));

    /// <summary>Parses <c>host:port</c>. An empty host, as in <c>:6001</c>, means all interfaces.</summary>
    public static bool TryParse(string text, [NotNullWhen(true)] out HostPort? result)
    {
        result = null;
        var colonIndex = text.LastIndexOf(':');
        if (colonIndex < 0
            || !int.TryParse(text.AsSpan(colonIndex + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            || port is < 1 or > 65535)
        {
            return false;
        }

        var host = text[..colonIndex];
        if (host.StartsWith('[') && host.EndsWith(']'))
        {
            host = host[1..^1];
            if (!IPAddress.TryParse(host, out var address) || address.AddressFamily != AddressFamily.InterNetworkV6)
            {
                return false;
            }
        }
        else if (!IsValidHostName(host))
        {
            return false;
        }

        result = new HostPort(host.ToLowerInvariant(), port);
        return true;
    }

    /// <summary>Whether listeners on these two addresses could conflict.</summary>
    public bool Overlaps(HostPort other) => Port == other.Port
        && (Host == other.Host || IsWildcard || other.IsWildcard || !IsIpAddress(Host) || !IsIpAddress(other.Host));

    /// <inheritdoc/>
    public override string ToString() =>
        Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]:{Port}" : $"{Host}:{Port}";

    private static bool IsIpAddress(string host) => IPAddress.TryParse(host, out _);

    private static bool IsValidHostName(string host) => host.Length <= MaxNameLength
        && host.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.' or '_')
        && (host.Length == 0 || Uri.CheckHostName(host) is not UriHostNameType.Unknown);
}
