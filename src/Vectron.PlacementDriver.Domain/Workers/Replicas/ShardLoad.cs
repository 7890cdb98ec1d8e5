using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.Domain.Workers.Replicas;

/// <summary>The vectors and query rate of one replica, as its worker reports them.</summary>
/// <param name="ShardId">The shard.</param>
/// <param name="Vectors">Vectors held, 0 to <see cref="MaxVectors"/>.</param>
/// <param name="MilliQueriesPerSecond">
/// Thousandths of a query per second, 0 to <see cref="MaxMilliQueriesPerSecond"/>.
/// </param>
[method: JsonConstructor]
public readonly record struct ShardLoad(ulong ShardId, long Vectors, long MilliQueriesPerSecond) : IOfShard
{
    /// <summary>The highest plausible number of vectors. Higher reports are capped.</summary>
    public const long MaxVectors = 10_000_000_000;

    /// <summary>The highest plausible query rate. Higher reports are capped.</summary>
    public const long MaxMilliQueriesPerSecond = 1_000_000_000;

    /// <summary>The same load with out-of-range values set to the nearest bound.</summary>
    internal ShardLoad Clamped() => new(
        ShardId,
        Math.Clamp(Vectors, 0, MaxVectors),
        Math.Clamp(MilliQueriesPerSecond, 0, MaxMilliQueriesPerSecond));
}
