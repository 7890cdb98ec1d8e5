using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>
/// Converts key ranges to and from JSON. Both start and end are required, whereas the default converter would read a
/// missing member as 0.
/// </summary>
internal sealed class KeyRangeConverter() : IntegerRecordConverter<KeyRange>("start", "end")
{
    /// <inheritdoc/>
    protected override KeyRange Create(ReadOnlySpan<ulong> numbers) => new(numbers[0], numbers[1]);

    /// <inheritdoc/>
    protected override void CopyMembers(KeyRange value, Span<ulong> numbers)
    {
        numbers[0] = value.Start;
        numbers[1] = value.End;
    }
}
