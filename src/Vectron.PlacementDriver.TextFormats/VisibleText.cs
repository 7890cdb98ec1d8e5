using System.Buffers;
using System.Globalization;
using System.Text;

namespace Vectron.PlacementDriver.TextFormats;

/// <summary>
/// Makes untrusted text, such as a collection name, safe to show on a terminal, in a log or on the web page. Characters
/// that end a line, change the text direction or control a terminal are replaced with escapes like \u2028.
/// </summary>
public static class VisibleText
{
    // LINE SEPARATOR, PARAGRAPH SEPARATOR, and the characters with the Unicode property Bidi_Control.
    private const string SeparatorAndBidiChars =
        "\u2028\u2029\u061c\u200e\u200f\u202a\u202b\u202c\u202d\u202e\u2066\u2067\u2068\u2069";

    // Some files start with a byte order mark, which then ends up in names and addresses read from them.
    private const char ByteOrderMark = '\ufeff';

    private const int LastControlChar = 0x9f;

    private static readonly SearchValues<char> SeparatorAndBidiValues = SearchValues.Create(SeparatorAndBidiChars);

    private static readonly SearchValues<char> CharsToEscape =
        SearchValues.Create([.. SeparatorAndBidiChars, ByteOrderMark, .. GetControlChars()]);

    /// <summary>
    /// Whether the text contains a Unicode line or paragraph separator, or a character that changes the text direction.
    /// Other control characters are not checked.
    /// </summary>
    public static bool ContainsSeparatorOrBidiControl(string text) => text.AsSpan().ContainsAny(SeparatorAndBidiValues);

    /// <summary>Escapes text, including its line breaks, so that it stays on one line.</summary>
    public static string Of(string text) => Escape(text, keepLineBreaks: false);

    /// <summary>
    /// Escapes text but keeps its line breaks. Safe for indented JSON, because the escapes are valid JSON escapes.
    /// </summary>
    public static string EscapeMultiline(string text) => Escape(text, keepLineBreaks: true);

    private static IEnumerable<char> GetControlChars() =>
        Enumerable.Range(0, LastControlChar + 1).Select(code => (char)code).Where(char.IsControl);

    private static string Escape(string text, bool keepLineBreaks)
    {
        if (!text.AsSpan().ContainsAny(CharsToEscape))
        {
            return text;
        }

        var result = new StringBuilder(text.Length + 16);
        for (var index = 0; index < text.Length; index++)
        {
            var character = text[index];
            var isKeptLineBreak = keepLineBreaks && IsPartOfLineBreak(text, index);
            if (isKeptLineBreak || !CharsToEscape.Contains(character))
            {
                result.Append(character);
            }
            else if (character == '\r')
            {
                result.Append("\\r");
            }
            else
            {
                result.Append(CultureInfo.InvariantCulture, $"\\u{(int)character:x4}");
            }
        }

        return result.ToString();
    }

    private static bool IsPartOfLineBreak(string text, int index) => text.AsSpan(index) switch
    {
        ['\n', ..] => true,
        ['\r', '\n', ..] => OperatingSystem.IsWindows(),
        _ => false,
    };
}
