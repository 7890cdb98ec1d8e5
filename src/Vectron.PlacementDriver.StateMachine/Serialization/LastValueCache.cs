using System.Text.Json.Serialization.Metadata;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>
/// Caches a value that usually repeats from one line of a serialized snapshot to the next. The value is parsed only
/// when it changes.
/// </summary>
internal sealed class LastValueCache<T>(JsonTypeInfo<T> typeInfo)
    where T : notnull
{
    private T? lastValue;

    // The JSON from which Read parsed lastValue. Empty if there is no value yet, or if Deduplicate stored the value.
    private ReadOnlyMemory<byte> lastJson;

    /// <summary>Reads the next value; null only on failure.</summary>
    public T? Read(ref CanonicalJsonScanner scanner)
    {
        var skippedRepeatedValue = !lastJson.IsEmpty && scanner.TrySkip(lastJson.Span);
        if (!skippedRepeatedValue)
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
            lastValue = value;
            lastJson = ReadOnlyMemory<byte>.Empty;
        }

        return lastValue;
    }
}
