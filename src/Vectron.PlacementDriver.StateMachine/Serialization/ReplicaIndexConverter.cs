using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>Converts a <see cref="ReplicaIndex"/> to and from JSON.</summary>
internal sealed class ReplicaIndexConverter() : IntegerRecordConverter<ReplicaIndex>("shardId", "applied")
{
    /// <inheritdoc/>
    protected override ReplicaIndex Create(ReadOnlySpan<ulong> numbers) => new(numbers[0], numbers[1]);

    /// <inheritdoc/>
    protected override void CopyMembers(ReplicaIndex value, Span<ulong> numbers)
    {
        numbers[0] = value.ShardId;
        numbers[1] = value.Applied;
    }
}
