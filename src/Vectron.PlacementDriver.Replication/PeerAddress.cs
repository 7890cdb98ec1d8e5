using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Serialization;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Replication;

/// <summary>
/// The host and port on which a node listens for its peers. The host is a name or an IP literal. It is converted to
/// lower case and never resolved, so that a member's identity does not depend on spelling or DNS.
/// </summary>
[JsonConverter(typeof(JsonStringConverter))]
public readonly record struct PeerAddress
{
    // RFC 1035 section 2.3.4.
    private const int MaxNameLength = 253;

    private PeerAddress(string host, int port)
    {
        Host = host;
        Port = port;
    }

    /// <summary>The host, lower case; an IPv6 literal without its brackets.</summary>
    public string Host { get; }

    /// <summary>The port, from 1 to 65535.</summary>
    public int Port { get; }

    /// <summary>Parses <c>host:port</c> or <c>[ipv6]:port</c>.</summary>
    /// <returns>False if the host is missing or invalid, or the port is not between 1 and 65535.</returns>
    public static bool TryParse(string? text, out PeerAddress address)
    {
        address = default;
        var (hostText, port) = AddressParser.Split(text ?? "");
        var hasValidPort = port > 0;
        if (!hasValidPort)
        {
            return false;
        }

        var isBracketed = hostText is ['[', .., ']'];
        var host = isBracketed ? hostText[1..^1] : hostText;
        var hasValidHost = isBracketed ? IsIpv6Address(host) : IsNameOrIpv4Address(host);
        if (!hasValidHost)
        {
            return false;
        }

        address = new PeerAddress(host.ToLowerInvariant(), port);
        return true;
    }

    /// <summary>Parses <c>host:port</c>.</summary>
    /// <exception cref="FormatException">The text is not an address.</exception>
    public static PeerAddress Parse(string text) =>
        TryParse(text, out var address) ? address : throw new FormatException($"'{text}' is not host:port");

    /// <inheritdoc />
    public override string ToString()
    {
        // Only the default value of this struct has no host.
        if (Host is null)
        {
            return string.Empty;
        }

        var host = Host.Contains(':') ? $"[{Host}]" : Host;
        return string.Create(CultureInfo.InvariantCulture, $"{host}:{Port}");
    }

    private static bool IsIpv6Address(string host) =>
        IPAddress.TryParse(host, out var ip) && ip.AddressFamily == AddressFamily.InterNetworkV6;

    private static bool IsNameOrIpv4Address(string host) =>
        host.Length <= MaxNameLength
        && host.All(IsNameCharacter)
        && Uri.CheckHostName(host) is not UriHostNameType.Unknown;

    private static bool IsNameCharacter(char c) => char.IsAsciiLetterOrDigit(c) || c is '-' or '.' or '_';

    /// <summary>Serializes an address as a JSON string.</summary>
    internal sealed class JsonStringConverter : JsonConverter<PeerAddress>
    {
        public override PeerAddress Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var text = reader.GetString();
            return TryParse(text, out var address) ? address : throw new JsonException($"'{text}' is not an address");
        }

        public override void Write(Utf8JsonWriter writer, PeerAddress value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.ToString());
    }
}
