using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>Converts a <see cref="ShardProgressReport"/> to and from JSON.</summary>
internal sealed class ProgressReportConverter() : IntegerRecordConverter<ShardProgressReport>("shardId", "appliedIndex", "shardEpoch")
{
    /// <inheritdoc/>
    protected override ShardProgressReport Create(ReadOnlySpan<ulong> numbers) => new(numbers[0], numbers[1], numbers[2]);

    /// <inheritdoc/>
    protected override void CopyMembers(ShardProgressReport value, Span<ulong> numbers)
    {
        numbers[0] = value.ShardId;
        numbers[1] = value.AppliedIndex;
        numbers[2] = value.ShardEpoch;
    }
}
