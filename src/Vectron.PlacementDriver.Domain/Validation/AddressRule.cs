using System.Globalization;

namespace Vectron.PlacementDriver.Domain.Validation;

/// <summary>Validates network addresses: host:port with a name, an IPv4 address or an IPv6 address in brackets.</summary>
public static class AddressRule
{
    /// <summary>Validates an address. Names are not resolved.</summary>
    /// <returns>An error message with the field, the value and the bound; null when valid.</returns>
    public static string? Validate(string field, string value)
    {
        if (TextRule.ValidateRequired(field, value) is { } fault)
        {
            return fault;
        }

        var colon = value.LastIndexOf(':');
        return colon > 0 && IsHost(value.AsSpan(0, colon)) && IsPort(value.AsSpan(colon + 1))
            ? null
            : $"{field} {QuotedText.Of(value)} must be host:port with a port from 1 to 65535";
    }

    private static bool IsHost(ReadOnlySpan<char> host)
    {
        var bracketed = host[0] == '[';
        if (bracketed)
        {
            if (host.Length < 4 || host[^1] != ']')
            {
                return false;
            }

            host = host[1..^1];
        }

        foreach (var character in host)
        {
            var allowed = char.IsAsciiLetterOrDigit(character)
                || character is '.' or '-' or '_'
                || (bracketed && character is ':' or '%');
            if (!allowed)
            {
                return false;
            }
        }

        return true;
    }

    private static bool IsPort(ReadOnlySpan<char> port) =>
        ushort.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number > 0;
}
