using System.Text;

namespace Vectron.PlacementDriver.TextFormats;

/// <summary>Limits a text that may quote a caller's input, such as a refusal or a value in a log line.</summary>
public static class ShortText
{
    /// <summary>
    /// The limit in UTF-8. gRPC may send three bytes for each, and most clients accept 8 KiB of metadata.
    /// </summary>
    internal const int MaxBytes = 2_000;

    private const string Gap = " [...] ";

    /// <summary>
    /// Leaves out the middle of a long text, because a message often ends with its cause. Returns the same instance if
    /// the text is short enough.
    /// </summary>
    public static string Of(string text)
    {
        if (text.Length <= MaxBytes && Encoding.UTF8.GetByteCount(text) <= MaxBytes)
        {
            return text;
        }

        var partBytes = (MaxBytes - Gap.Length) / 2;
        return string.Concat(TakeStart(text, partBytes), Gap, TakeEnd(text, partBytes));
    }

    private static ReadOnlySpan<char> TakeStart(ReadOnlySpan<char> text, int bytes)
    {
        var length = 0;
        while (true)
        {
            _ = Rune.DecodeFromUtf16(text[length..], out var rune, out var runeLength);
            bytes -= rune.Utf8SequenceLength;
            if (bytes < 0)
            {
                return text[..length];
            }

            length += runeLength;
        }
    }

    private static ReadOnlySpan<char> TakeEnd(ReadOnlySpan<char> text, int bytes)
    {
        var start = text.Length;
        while (true)
        {
            _ = Rune.DecodeLastFromUtf16(text[..start], out var rune, out var runeLength);
            bytes -= rune.Utf8SequenceLength;
            if (bytes < 0)
            {
                return text[start..];
            }

            start -= runeLength;
        }
    }
}
