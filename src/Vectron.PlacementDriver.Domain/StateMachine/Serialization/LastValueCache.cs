using System.Text.Json.Serialization.Metadata;

namespace Vectron.PlacementDriver.Domain.Serialization;

/// <summary>
/// Caches a value that usually repeats from one line of a serialized snapshot to the next. The value is parsed only
/// when it changes.
/// </summary>
internal sealed class LastValueCache<T>(JsonTypeInfo<T> typeInfo)
    where T : notnull
{
    private ReadOnlyMemory<byte> lastJson;
    private T? lastValue;

    /// <summary>Reads the next value; null only on failure.</summary>
    public T? Read(ref CanonicalJsonScanner scanner)
    {
        // If the input repeats the cached JSON, TrySkip consumes that JSON and the cached value is returned.
        if (lastJson.IsEmpty || !scanner.TrySkip(lastJson.Span))
        {
            (lastJson, lastValue) = scanner.ReadWithJson(typeInfo);
        }

        return lastValue;
    }

    /// <summary>
    /// Returns the cached instance if it equals the given value, so that equal values share one instance. Otherwise,
    /// caches and returns the given value.
    /// </summary>
    public T Deduplicate(T value)
    {
        if (lastValue is null || !lastValue.Equals(value))
        {
            // The new value's JSON is unknown. An empty lastJson makes the next Read parse its input.
            (lastJson, lastValue) = (default, value);
        }

        return lastValue;
    }
}
