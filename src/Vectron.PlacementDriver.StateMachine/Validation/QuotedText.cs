using System.Globalization;
using System.Text;

namespace Vectron.PlacementDriver.StateMachine.Validation;

/// <summary>Formats a received value for a message: short, on one line, in quotes.</summary>
public static class QuotedText
{
    private const int MaxLength = 64;

    /// <summary>Quotes a value. Control characters are escaped, unpaired surrogates are replaced, and long values are truncated.</summary>
    public static string Of(string value) => Quote(value, MaxLength);

    /// <summary>Like <see cref="Of"/>, but for a stored name, which may differ from another only at its end.</summary>
    public static string Whole(string name) => Quote(name, int.MaxValue);

    private static string Quote(string value, int maxLength)
    {
        var text = new StringBuilder("'");
        foreach (var rune in value.EnumerateRunes())
        {
            if (text.Length >= maxLength)
            {
                return text.Append("...'").ToString();
            }

            if (Rune.IsControl(rune))
            {
                text.Append(CultureInfo.InvariantCulture, $"\\u{rune.Value:x4}");
            }
            else
            {
                text.Append(rune.ToString());
            }
        }

        return text.Append('\'').ToString();
    }
}
