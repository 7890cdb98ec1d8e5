using System.Diagnostics.CodeAnalysis;
using Vectron.PlacementDriver.Shared;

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
        var uriText = address.Contains("://", StringComparison.Ordinal) ? address : defaultPrefix + address;
        if (!Uri.TryCreate(uriText, UriKind.Absolute, out uri))
        {
            return false;
        }

        var isHttp = uri.Scheme == Uri.UriSchemeHttp || uri.Scheme == Uri.UriSchemeHttps;
        if (!isHttp || uri.Host.Length == 0)
        {
            return false;
        }

        // The port is required: a default of 80 would hide a typo.
        return uri.Port > 0 && AddressParser.Split(uriText.TrimEnd('/')).Port == uri.Port;
    }
}
