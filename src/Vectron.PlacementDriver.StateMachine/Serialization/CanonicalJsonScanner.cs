using System.Buffers.Text;
using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>
/// Reads JSON that is laid out exactly as this program writes it. The scanner is several times as fast as the
/// serializer. It fails on any other layout, and the caller then falls back to the serializer.
/// </summary>
/// <remarks>Where a method takes a prefix, that text must come before the value.</remarks>
internal ref struct CanonicalJsonScanner(ReadOnlySpan<byte> json)
{
    private const int MaxIds = 16;

    private ReadOnlySpan<byte> remaining = json;

    /// <summary>Reads one element of an array.</summary>
    public delegate T ElementReader<out T>(ref CanonicalJsonScanner scanner);

    /// <summary>
    /// Whether the input had an unexpected layout. A failure throws nothing, so the caller can read on and check this
    /// once at the end. If it is true, the values read are meaningless.
    /// </summary>
    public bool HasFailed { get; private set; }

    /// <summary>Skips the given text if it comes next.</summary>
    public bool TrySkip(ReadOnlySpan<byte> text)
    {
        if (!remaining.StartsWith(text))
        {
            return false;
        }

        remaining = remaining[text.Length..];
        return true;
    }

    /// <summary>Skips a string if it comes next, has the given value, and is printable ASCII without escapes.</summary>
    public bool TrySkipString(string value)
    {
        var length = value.Length + 2;
        if (remaining.Length < length || remaining[..length] is not [(byte)'"', .. var text, (byte)'"'])
        {
            return false;
        }

        var isPlain = !text.ContainsAnyExceptInRange((byte)' ', (byte)'~') && !text.ContainsAny("\"\\"u8);
        if (!isPlain || !Ascii.Equals(text, value))
        {
            return false;
        }

        remaining = remaining[length..];
        return true;
    }

    /// <summary>Skips the given text, and fails if something else comes next.</summary>
    public void Expect(ReadOnlySpan<byte> text) => HasFailed |= !TrySkip(text);

    /// <summary>Fails unless the remaining input is exactly the given text.</summary>
    public void ExpectEnd(ReadOnlySpan<byte> text) => HasFailed |= !remaining.SequenceEqual(text);

    /// <summary>Reads a non-negative integer.</summary>
    public ulong ReadUInt64(ReadOnlySpan<byte> prefix = default)
    {
        Expect(prefix);

        if (!Utf8Parser.TryParse(remaining, out ulong number, out var length))
        {
            HasFailed = true;
            return 0;
        }

        // Utf8Parser accepts leading zeros, but JSON forbids them.
        if (remaining[0] == '0' && length > 1)
        {
            HasFailed = true;
            return 0;
        }

        remaining = remaining[length..];
        return number;
    }

    /// <summary>Reads a non-negative integer that fits in an <see cref="int"/>.</summary>
    public int ReadInt32(ReadOnlySpan<byte> prefix = default)
    {
        var number = ReadUInt64(prefix);
        HasFailed |= number > int.MaxValue;
        return HasFailed ? 0 : (int)number;
    }

    /// <summary>Reads a non-negative integer that fits in a <see cref="long"/>.</summary>
    public long ReadInt64(ReadOnlySpan<byte> prefix = default)
    {
        var number = ReadUInt64(prefix);
        HasFailed |= number > long.MaxValue;
        return HasFailed ? 0 : (long)number;
    }

    /// <summary>Reads <c>true</c> or <c>false</c>.</summary>
    public bool ReadBoolean(ReadOnlySpan<byte> prefix)
    {
        Expect(prefix);
        if (TrySkip("true"u8))
        {
            return true;
        }

        Expect("false"u8);
        return false;
    }

    /// <summary>
    /// Reads an array of objects. <paramref name="readElement"/> must read all of an object except its closing brace.
    /// </summary>
    public ImmutableArray<T> ReadObjects<T>(ReadOnlySpan<byte> prefix, ElementReader<T> readElement)
    {
        Expect(prefix);
        Expect("["u8);
        if (HasFailed || TrySkip("]"u8))
        {
            return [];
        }

        var elements = ImmutableArray.CreateBuilder<T>();
        do
        {
            elements.Add(readElement(ref this));
            Expect("}"u8);
        }
        while (!HasFailed && TrySkip(","u8));

        Expect("]"u8);
        return elements.DrainToImmutable();
    }

    /// <summary>Reads an array of at most <see cref="MaxIds"/> ids, and fails on a longer one.</summary>
    /// <param name="reusableIds">An existing array that is returned if it has the same ids.</param>
    public ImmutableArray<ulong> ReadIds(ImmutableArray<ulong> reusableIds)
    {
        Expect("["u8);
        Span<ulong> ids = stackalloc ulong[MaxIds];
        var count = 0;
        while (!HasFailed && !TrySkip("]"u8))
        {
            if (count == MaxIds)
            {
                HasFailed = true;
                break;
            }

            if (count > 0)
            {
                Expect(","u8);
            }

            if (!HasFailed)
            {
                ids[count++] = ReadUInt64();
            }
        }

        ReadOnlySpan<ulong> readIds = ids[..count];
        return readIds.SequenceEqual(reusableIds.AsSpan()) ? reusableIds : ImmutableArray.Create(readIds);
    }

    /// <summary>Reads the next value with the serializer, and returns its JSON as well.</summary>
    public (ReadOnlyMemory<byte> Json, T? Value) ReadWithJson<T>(JsonTypeInfo<T> typeInfo)
    {
        var before = remaining;
        var value = Deserialize(typeInfo);
        var consumedBytes = before.Length - remaining.Length;
        return (before[..consumedBytes].ToArray(), value);
    }

    private T? Deserialize<T>(JsonTypeInfo<T> typeInfo)
    {
        try
        {
            var reader = new Utf8JsonReader(remaining);
            var value = JsonSerializer.Deserialize(ref reader, typeInfo);
            remaining = remaining[(int)reader.BytesConsumed..];
            HasFailed |= value is null;
            return value;
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            HasFailed = true;
            return default;
        }
    }
}
