using System.Globalization;
using System.Text;
using Grpc.Core;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// A gRPC status, encoded for HTTP headers (https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md).
/// </summary>
/// <param name="Code">The status code as a decimal number.</param>
/// <param name="Message">The percent-encoded message.</param>
internal sealed record EncodedStatus(string Code, string Message)
{
    /// <summary>Encodes a status, and shortens a long message.</summary>
    public static EncodedStatus Of(Status status) =>
        new(((int)status.StatusCode).ToString(CultureInfo.InvariantCulture), Encode(ShortText.Of(status.Detail)));

    // Encodes only what the protocol requires, so that the message stays readable in clients that show the raw header.
    private static string Encode(string text)
    {
        if (text.All(IsUnescaped))
        {
            return text;
        }

        var encoded = new StringBuilder(text.Length + 16);
        foreach (var value in Encoding.UTF8.GetBytes(text))
        {
            if (IsUnescaped((char)value))
            {
                encoded.Append((char)value);
            }
            else
            {
                encoded.Append(CultureInfo.InvariantCulture, $"%{value:X2}");
            }
        }

        return encoded.ToString();
    }

    private static bool IsUnescaped(char character) => character is >= ' ' and <= '~' and not '%';
}
