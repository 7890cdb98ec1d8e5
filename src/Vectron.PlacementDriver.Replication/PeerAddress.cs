using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.Replication;

/// <summary>
/// The host and port on which a node listens for its peers. The host is a name or an IP literal. It is converted to
/// lower case and never resolved, so that a member's identity does not depend on spelling or DNS.
/// </summary>
[JsonConverter(typeof(TextConverter))]
public readonly record struct PeerAddress
{
    private PeerAddress(string host, int port)
    {
        Host = host;
        Port = port;
    }

    /// <summary>The host, lower case; an IPv6 literal without its brackets.</summary>
    public string Host { get; }

    /// <summary>1 to 65535.</summary>
    public int Port { get; }

    /// <summary>Reads <c>host:port</c> or <c>[ipv6]:port</c>.</summary>
    /// <returns>False if the host is missing or invalid, or the port is not between 1 and 65535.</returns>
    public static bool TryParse(string? text, out PeerAddress address)
    {
        address = default;
        var colon = text?.LastIndexOf(':') ?? -1;
        if (colon <= 0
            || !int.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            || port is < 1 or > 65535)
        {
            return false;
        }

        var host = text![..colon].ToLowerInvariant();
        var bracketed = host.StartsWith('[') && host.EndsWith(']');
        host = bracketed ? host[1..^1] : host;
        var kind = Uri.CheckHostName(host);
        if (kind is UriHostNameType.Unknown || bracketed != (kind is UriHostNameType.IPv6))
        {
            return false;
        }

        address = new PeerAddress(host, port);
        return true;
    }

    /// <summary>Reads <c>host:port</c>.</summary>
    /// <exception cref="FormatException">The text is not an address.</exception>
    public static PeerAddress Parse(string text) =>
        TryParse(text, out var address) ? address : throw new FormatException($"'{text}' is not host:port");

    /// <inheritdoc />
    public override string ToString() => Host is null
        ? string.Empty
        : string.Create(CultureInfo.InvariantCulture, $"{(Host.Contains(':') ? $"[{Host}]" : Host)}:{Port}");

    /// <summary>Stores an address as its text.</summary>
    internal sealed class TextConverter : JsonConverter<PeerAddress>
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
