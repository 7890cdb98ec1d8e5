using System.Buffers;
using System.Buffers.Text;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>
/// Writes JSON of a fixed layout. The bytes are those of <see cref="Utf8JsonWriter"/>, which is several times slower
/// because it escapes each name and tracks the nesting. Call <see cref="Flush"/> at the end.
/// </summary>
/// <remarks>As in <see cref="CanonicalJsonScanner"/>, a prefix is the exact text that comes before a value.</remarks>
internal ref struct CanonicalJsonWriter(IBufferWriter<byte> output)
{
    private const int MaxDigits = 20;
    private const int MinBufferBytes = 256;

    private static readonly SearchValues<char> NeverEscaped =
        SearchValues.Create("-._:0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    private Span<byte> buffer;
    private int pendingBytes;

    /// <summary>Writes text as it is.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Write(ReadOnlySpan<byte> text)
    {
        text.CopyTo(Reserve(text.Length));
        pendingBytes += text.Length;
    }

    public void WriteNumber(ReadOnlySpan<byte> prefix, ulong number)
    {
        Write(prefix);
        _ = Utf8Formatter.TryFormat(number, Reserve(MaxDigits), out var length);
        pendingBytes += length;
    }

    public void WriteNumber(ReadOnlySpan<byte> prefix, long number)
    {
        Write(prefix);
        _ = Utf8Formatter.TryFormat(number, Reserve(MaxDigits), out var length);
        pendingBytes += length;
    }

    public void WriteBoolean(ReadOnlySpan<byte> prefix, bool value)
    {
        Write(prefix);
        Write(value ? "true"u8 : "false"u8);
    }

    public void WriteIds(ReadOnlySpan<byte> prefix, ReadOnlySpan<ulong> ids)
    {
        Write(prefix);
        Write("["u8);
        for (var i = 0; i < ids.Length; i++)
        {
            WriteNumber(i == 0 ? ""u8 : ","u8, ids[i]);
        }

        Write("]"u8);
    }

    /// <summary>False if JSON has exactly one byte for each character of the text.</summary>
    public static bool MayNeedEscaping(string text) => text.AsSpan().ContainsAnyExcept(NeverEscaped);

    public void WriteString(ReadOnlySpan<byte> prefix, string text)
    {
        Write(prefix);
        if (MayNeedEscaping(text))
        {
            Flush();
            using var escapingWriter = new Utf8JsonWriter(output);
            escapingWriter.WriteStringValue(text);
            return;
        }

        Write("\""u8);
        _ = Ascii.FromUtf16(text, Reserve(text.Length), out var length);
        pendingBytes += length;
        Write("\""u8);
    }

    /// <summary>Hands the written bytes to the output. Other code may then write to the output too.</summary>
    public void Flush()
    {
        output.Advance(pendingBytes);
        buffer = default;
        pendingBytes = 0;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Span<byte> Reserve(int length)
    {
        if (buffer.Length - pendingBytes < length)
        {
            TakeNewBuffer(length);
        }

        return buffer[pendingBytes..];
    }

    private void TakeNewBuffer(int minLength)
    {
        if (pendingBytes > 0)
        {
            Flush();
        }

        buffer = output.GetSpan(Math.Max(minLength, MinBufferBytes));
    }
}
