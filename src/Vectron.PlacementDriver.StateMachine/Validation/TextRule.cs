using System.Globalization;
using System.Text;

namespace Vectron.PlacementDriver.StateMachine.Validation;

/// <summary>Validates text. An error message names the field, the value and the violated rule.</summary>
public static class TextRule
{
    /// <summary>The maximum length of a name, an address or a label, in UTF-8 bytes.</summary>
    public const int MaxBytes = 255;

    /// <summary>Validates text that may be empty: at most <paramref name="maxBytes"/> UTF-8 bytes, no control characters.</summary>
    /// <returns>The error message; null when valid.</returns>
    public static string? Validate(string field, string value, int maxBytes = MaxBytes)
    {
        var byteCount = Encoding.UTF8.GetByteCount(value);
        if (byteCount > maxBytes)
        {
            return string.Create(
                CultureInfo.InvariantCulture,
                $"{field} {QuotedText.Of(value)} has {byteCount} bytes, at most {maxBytes} are allowed");
        }

        foreach (var rune in value.EnumerateRunes())
        {
            if (Rune.IsControl(rune) || rune == Rune.ReplacementChar)
            {
                return $"{field} {QuotedText.Of(value)} holds a control character or broken text";
            }
        }

        return null;
    }

    /// <summary>Validates text that must not be empty: 1 to <paramref name="maxBytes"/> UTF-8 bytes, no control characters.</summary>
    /// <returns>The error message; null when valid.</returns>
    public static string? ValidateRequired(string field, string value, int maxBytes = MaxBytes) =>
        value.Length == 0 ? $"{field} is required" : Validate(field, value, maxBytes);

    /// <summary>Validates text of exactly <paramref name="digits"/> lower-case hex digits.</summary>
    /// <returns>The error message; null when valid.</returns>
    public static string? ValidateHex(string field, string value, int digits) =>
        value.Length == digits && value.All(char.IsAsciiHexDigitLower)
            ? null
            : string.Create(
                CultureInfo.InvariantCulture,
                $"{field} {QuotedText.Of(value)} must be {digits} lower-case hex digits");
}
