using System.Diagnostics.CodeAnalysis;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Client.Calls;

/// <summary>
/// Parses a node address, given as a URI or as host:port. A plain host:port uses TLS only if security is configured.
/// </summary>
internal static class NodeAddress
{
    private const string HttpPrefix = "http://";
    private const string HttpsPrefix = "https://";

    public static Uri ToUri(string address, bool useTls) =>
        TryParse(address, useTls, out var uri)
            ? uri
            : throw new ArgumentException($"'{address}' is not a valid address", nameof(address));

    public static bool TryParse(string? address, bool useTls, [NotNullWhen(true)] out Uri? uri)
    {
        uri = null;
        if (string.IsNullOrWhiteSpace(address))
        {
            return false;
        }

        var defaultPrefix = useTls ? HttpsPrefix : HttpPrefix;
        var hasScheme = address.Contains("://", StringComparison.Ordinal);
        var uriText = hasScheme ? address : defaultPrefix + address;
        if (!Uri.TryCreate(uriText, UriKind.Absolute, out uri))
        {
            return false;
        }

        var isHttp = uri.Scheme == Uri.UriSchemeHttp || uri.Scheme == Uri.UriSchemeHttps;
        if (!isHttp || uri.Host.Length == 0)
        {
            return false;
        }

        // Uri fills in a default port, which would hide a typo. So the text itself must end with the port.
        var writtenPort = AddressParser.Split(uriText.TrimEnd('/')).Port;
        var hasWrittenPort = writtenPort > 0;
        return hasWrittenPort && writtenPort == uri.Port;
    }
}
