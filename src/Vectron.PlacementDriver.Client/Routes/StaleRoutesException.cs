namespace Vectron.PlacementDriver.Client.Routes;

/// <summary>Thrown when no node has confirmed the routes within the allowed time.</summary>
public sealed class StaleRoutesException : Exception
{
    internal StaleRoutesException(TimeSpan? staleness, TimeSpan limit)
        : base(staleness is { } age
            ? $"the routes were last confirmed {age.TotalSeconds:0.#} s ago, but the limit is {limit.TotalSeconds:0.#} s: no driver node is reachable and up to date"
            : "there are no routes, because no driver node has answered yet")
    {
        Staleness = staleness;
    }

    /// <summary>The time since the last confirmation; null if the routes were never confirmed.</summary>
    public TimeSpan? Staleness { get; }
}
