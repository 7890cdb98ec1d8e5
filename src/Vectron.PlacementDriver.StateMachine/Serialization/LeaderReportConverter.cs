using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>Converts a <see cref="ShardLeaderReport"/> to and from JSON.</summary>
internal sealed class LeaderReportConverter() : IntegerRecordConverter<ShardLeaderReport>("shardId", "leaderId")
{
    /// <inheritdoc/>
    protected override ShardLeaderReport Create(ReadOnlySpan<ulong> numbers) => new(numbers[0], numbers[1]);

    /// <inheritdoc/>
    protected override void CopyMembers(ShardLeaderReport value, Span<ulong> numbers)
    {
        numbers[0] = value.ShardId;
        numbers[1] = value.LeaderId;
    }
}
