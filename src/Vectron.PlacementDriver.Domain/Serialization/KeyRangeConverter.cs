using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Domain.Serialization;

/// <summary>Converts key ranges and requires both ends. The serializer would read a missing member of a struct as 0.</summary>
internal sealed class KeyRangeConverter() : NumbersConverter<KeyRange>("start", "end")
{
    /// <inheritdoc/>
    protected override KeyRange Create(ReadOnlySpan<ulong> numbers) => new(numbers[0], numbers[1]);

    /// <inheritdoc/>
    protected override void CopyMembers(KeyRange value, Span<ulong> numbers) => (numbers[0], numbers[1]) = (value.Start, value.End);
}
