namespace Vectron.PlacementDriver.Client.Routes;

/// <summary>
/// Thrown when no node has confirmed the routes within the allowed time. If the cause is known, it is the
/// <see cref="Exception.InnerException"/>.
/// </summary>
public sealed class StaleRoutesException : Exception
{
    internal StaleRoutesException(TimeSpan? staleness, TimeSpan limit, Exception? watchFailure, Exception? nodeFailure)
        : base(Describe(staleness, limit, watchFailure, nodeFailure), watchFailure ?? nodeFailure)
    {
        Staleness = staleness;
    }

    /// <summary>The time since the last confirmation; null if the routes were never confirmed.</summary>
    public TimeSpan? Staleness { get; }

    private static string Describe(TimeSpan? staleness, TimeSpan limit, Exception? watchFailure, Exception? nodeFailure)
    {
        var lastAttempt = nodeFailure is null ? "" : $" ({nodeFailure.Message})";
        if (staleness is not { } age)
        {
            return watchFailure is null
                ? $"there are no routes, because no driver node has answered yet{lastAttempt}"
                : $"there are no routes: {watchFailure.Message}";
        }

        var cause = watchFailure?.Message ?? $"no driver node is reachable and up to date{lastAttempt}";
        return $"the routes were last confirmed {age.TotalSeconds:0.#} s ago, "
            + $"but the limit is {limit.TotalSeconds:0.#} s: {cause}";
    }
}
