using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Workers.Replicas;

/// <summary>The vector count and query rate of one replica, as its worker reports them.</summary>
/// <param name="ShardId">The shard.</param>
/// <param name="Vectors">The number of vectors, 0 to <see cref="MaxVectors"/>.</param>
/// <param name="MilliQueriesPerSecond">
/// The query rate in thousandths of a query per second, 0 to <see cref="MaxMilliQueriesPerSecond"/>.
/// </param>
[method: JsonConstructor]
public readonly record struct ShardLoad(ulong ShardId, long Vectors, long MilliQueriesPerSecond) : IShardKeyed
{
    /// <summary>The highest plausible number of vectors. Higher reports are capped.</summary>
    public const long MaxVectors = 10_000_000_000;

    /// <summary>The highest plausible query rate. Higher reports are capped.</summary>
    public const long MaxMilliQueriesPerSecond = 1_000_000_000;

    /// <summary>Returns a copy with all values clamped to their valid ranges.</summary>
    internal ShardLoad Clamp() => new(
        ShardId,
        Math.Clamp(Vectors, 0, MaxVectors),
        Math.Clamp(MilliQueriesPerSecond, 0, MaxMilliQueriesPerSecond));
}
