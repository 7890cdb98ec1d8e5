using System.Collections.Immutable;
using System.Text;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.History;

/// <summary>A collection in a <see cref="RecordOutage"/>.</summary>
/// <param name="Name">The collection.</param>
/// <param name="WorkerIds">
/// The workers that its shards without a majority lack; at most <see cref="CollectionOutage.MaxWorkers"/>.
/// </param>
public sealed record AffectedCollection(string Name, ImmutableArray<ulong> WorkerIds)
{
    private const int FixedBytes = 28;
    private const int BytesPerId = 11;
    private const int BytesOfDetails = 42;

    /// <summary>When an outage that is not on record began; null for now.</summary>
    [SinceLevel(Level14.DetailedHistory)]
    public long? SinceUnixMs { get; init; }

    /// <inheritdoc cref="CollectionOutage.ShardIds"/>
    [SinceLevel(Level14.DetailedHistory)]
    public ImmutableArray<ulong>? ShardIds { get; init; }

    /// <summary>The size in a log entry, if the name needs no escapes.</summary>
    internal int CountBytes() => FixedBytes + Encoding.UTF8.GetByteCount(Name) + (BytesPerId * WorkerIds.Length)
        + (ShardIds is { } ids ? BytesOfDetails + (BytesPerId * ids.Length) : 0);
}
