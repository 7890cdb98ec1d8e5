using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.StateMachine.Validation;

/// <summary>
/// Validates host:port addresses. The host is a name, an IPv4 address, or an IPv6 address in brackets.
/// </summary>
internal static class AddressRule
{
    /// <summary>Validates an address. Names are not resolved.</summary>
    /// <returns>An error message with the field, the value and the violated rule; null when valid.</returns>
    public static string? Validate(string field, string value)
    {
        if (TextRule.ValidateRequired(field, value) is { } error)
        {
            return error;
        }

        // The port is 0 if it is missing or invalid.
        var (host, port) = AddressParser.Split(value);
        var isValid = host.Length > 0 && port > 0 && IsValidHost(host);
        return isValid ? null : $"{field} {QuotedText.Of(value)} must be host:port with a port from 1 to 65535";
    }

    private static bool IsValidHost(ReadOnlySpan<char> host)
    {
        var isBracketed = host[0] == '[';
        if (isBracketed)
        {
            // The shortest IPv6 host, "[::]", has 4 characters.
            if (host.Length < 4 || host[^1] != ']')
            {
                return false;
            }

            host = host[1..^1];
        }

        foreach (var character in host)
        {
            var isNameCharacter = char.IsAsciiLetterOrDigit(character) || character is '.' or '-' or '_';

            // A percent sign starts the zone of an IPv6 address, as in [fe80::1%eth0].
            var isIPv6Separator = character is ':' or '%';
            var isAllowed = isNameCharacter || (isBracketed && isIPv6Separator);
            if (!isAllowed)
            {
                return false;
            }
        }

        return true;
    }
}
