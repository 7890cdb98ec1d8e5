using System.Text.Json.Serialization.Metadata;

namespace Vectron.PlacementDriver.Domain.Serialization;

/// <summary>
/// A value that is usually the same on adjacent lines. The value is parsed only when its JSON changes.
/// </summary>
internal sealed class RepeatedValue<T>(JsonTypeInfo<T> type)
    where T : notnull
{
    private ReadOnlyMemory<byte> json;
    private T? last;

    /// <summary>Reads the next value; null only on failure.</summary>
    public T? Read(ref CanonicalScanner scanner)
    {
        if (json.IsEmpty || !scanner.TrySkip(json.Span))
        {
            (json, last) = scanner.ReadWithJson(type);
        }

        return last;
    }

    /// <summary>Returns the previous value if it is equal, so that both share one instance.</summary>
    public T Share(T value)
    {
        if (last is null || !last.Equals(value))
        {
            (json, last) = (default, value);
        }

        return last;
    }
}
