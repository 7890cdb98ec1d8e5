namespace Vectron.PlacementDriver.Client.Routes;

/// <summary>The settings of a <see cref="RouteCache"/>.</summary>
public sealed record RouteCacheOptions
{
    /// <summary>The collection to cache; empty for all collections.</summary>
    public string Collection { get; init; } = "";

    /// <summary>
    /// The maximum <see cref="RouteCache.Staleness"/> at which the table is still used. Must be greater than
    /// <see cref="ProgressInterval"/>. Workers refuse requests with an outdated shard epoch, so a stale route causes a
    /// failed attempt but never a wrong write.
    /// </summary>
    public TimeSpan MaxStaleness { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How often the driver must confirm that the table is up to date, from 100 ms to 60 s.</summary>
    public TimeSpan ProgressInterval { get; init; } = TimeSpan.FromSeconds(1);
}
