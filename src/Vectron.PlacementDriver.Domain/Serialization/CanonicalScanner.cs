using System.Buffers.Text;
using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Vectron.PlacementDriver.Domain.Serialization;

/// <summary>
/// Reads JSON that is laid out exactly as this program writes it, several times as fast as the serializer. It fails on any other
/// layout, and the caller then falls back to the serializer.
/// </summary>
/// <remarks>Where a method takes a prefix, that text must come before the value.</remarks>
internal ref struct CanonicalScanner(ReadOnlySpan<byte> json)
{
    private const int MaxIds = 16;

    private ReadOnlySpan<byte> rest = json;

    /// <summary>Reads one element of an array.</summary>
    public delegate T ElementReader<out T>(ref CanonicalScanner next);

    /// <summary>Whether the input had an unexpected layout. If so, the values read are meaningless.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>Skips the given text if it comes next.</summary>
    public bool TrySkip(ReadOnlySpan<byte> text)
    {
        var matches = rest.StartsWith(text);
        rest = matches ? rest[text.Length..] : rest;
        return matches;
    }

    /// <summary>Skips the given text, and fails if something else comes next.</summary>
    public void Skip(ReadOnlySpan<byte> text) => HasFailed |= !TrySkip(text);

    /// <summary>Requires that only this text is left.</summary>
    public void End(ReadOnlySpan<byte> text) => HasFailed |= !rest.SequenceEqual(text);

    /// <summary>Reads a whole number.</summary>
    public ulong ReadNumber(ReadOnlySpan<byte> prefix = default)
    {
        Skip(prefix);
        if (!Utf8Parser.TryParse(rest, out ulong number, out var length) || (rest[0] == '0' && length > 1))
        {
            HasFailed = true;
            return 0;
        }

        rest = rest[length..];
        return number;
    }

    /// <summary>Reads a whole number that fits an <see cref="int"/>.</summary>
    public int ReadInt32(ReadOnlySpan<byte> prefix = default)
    {
        var number = ReadNumber(prefix);
        HasFailed |= number > int.MaxValue;
        return HasFailed ? 0 : (int)number;
    }

    /// <summary>Reads a whole number that fits a <see cref="long"/>.</summary>
    public long ReadInt64(ReadOnlySpan<byte> prefix = default)
    {
        var number = ReadNumber(prefix);
        HasFailed |= number > long.MaxValue;
        return HasFailed ? 0 : (long)number;
    }

    /// <summary>Reads <c>true</c> or <c>false</c>.</summary>
    public bool ReadBoolean(ReadOnlySpan<byte> prefix)
    {
        Skip(prefix);
        var value = TrySkip("true"u8);
        HasFailed |= !value && !TrySkip("false"u8);
        return value;
    }

    /// <summary>Reads a GUID with hyphens.</summary>
    public Guid ReadGuid(ReadOnlySpan<byte> prefix)
    {
        Skip(prefix);
        Skip("\""u8);
        HasFailed |= !Utf8Parser.TryParse(rest, out Guid value, out var length, 'D');
        rest = rest[length..];
        Skip("\""u8);
        return value;
    }

    /// <summary>Reads an array of whole numbers.</summary>
    public ImmutableArray<ulong> ReadNumbers(ReadOnlySpan<byte> prefix) => ReadArray(prefix, static (ref next) => next.ReadNumber(), ""u8);

    /// <summary>Reads an array of objects. <paramref name="read"/> reads each object up to its closing brace.</summary>
    public ImmutableArray<T> ReadObjects<T>(ReadOnlySpan<byte> prefix, ElementReader<T> read) => ReadArray(prefix, read, "}"u8);

    /// <summary>Reads a short array of ids.</summary>
    /// <param name="likely">An existing array that is reused if it has the same ids.</param>
    public ImmutableArray<ulong> ReadIds(ImmutableArray<ulong> likely)
    {
        Skip("["u8);
        Span<ulong> ids = stackalloc ulong[MaxIds];
        var count = 0;
        while (!HasFailed && !TrySkip("]"u8))
        {
            HasFailed |= count == MaxIds || (count > 0 && !TrySkip(","u8));
            if (!HasFailed)
            {
                ids[count++] = ReadNumber();
            }
        }

        return likely.AsSpan().SequenceEqual(ids[..count]) ? likely : ImmutableArray.Create<ulong>(ids[..count]);
    }

    /// <summary>Reads the next value with the serializer, and returns its JSON as well.</summary>
    public (ReadOnlyMemory<byte> Json, T? Value) ReadWithJson<T>(JsonTypeInfo<T> type)
    {
        var before = rest;
        var value = Read(type);
        return (before[..(before.Length - rest.Length)].ToArray(), value);
    }

    private T? Read<T>(JsonTypeInfo<T> type)
    {
        try
        {
            var reader = new Utf8JsonReader(rest);
            var value = JsonSerializer.Deserialize(ref reader, type);
            rest = rest[(int)reader.BytesConsumed..];
            HasFailed |= value is null;
            return value;
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            HasFailed = true;
            return default;
        }
    }

    private ImmutableArray<T> ReadArray<T>(ReadOnlySpan<byte> prefix, ElementReader<T> read, ReadOnlySpan<byte> elementEnd)
    {
        Skip(prefix);
        Skip("["u8);
        if (HasFailed || TrySkip("]"u8))
        {
            return [];
        }

        var elements = ImmutableArray.CreateBuilder<T>();
        do
        {
            elements.Add(read(ref this));
            Skip(elementEnd);
        }
        while (!HasFailed && TrySkip(","u8));

        Skip("]"u8);
        return elements.DrainToImmutable();
    }
}
