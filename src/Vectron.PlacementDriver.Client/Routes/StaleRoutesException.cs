namespace Vectron.PlacementDriver.Client.Routes;

/// <summary>Thrown when no node has confirmed the routes within the allowed time.</summary>
public sealed class StaleRoutesException : Exception
{
    internal StaleRoutesException(TimeSpan? staleness, TimeSpan limit)
        : base(staleness is { } age
            ? $"the routes were last confirmed {age.TotalSeconds:0.#} s ago, at most {limit.TotalSeconds:0.#} s are allowed: no node of the driver answers, or none is up to date"
            : "no node of the driver has answered yet: there are no routes")
    {
        Staleness = staleness;
    }

    /// <summary>The time since the last confirmation; null if there never was one.</summary>
    public TimeSpan? Staleness { get; }
}
