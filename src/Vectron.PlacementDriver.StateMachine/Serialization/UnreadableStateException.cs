namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>
/// Thrown when persisted or received state cannot be read, because it is damaged or was written by a newer version of
/// the program.
/// </summary>
public sealed class UnreadableStateException(string message, Exception? cause = null) : Exception(message, cause)
{
    /// <summary>Whether the state is intact but has a higher feature level than this node supports.</summary>
    public bool IsFeatureLevelTooHigh { get; init; }

    /// <summary>
    /// Searches an exception and its inner exceptions for one that has <see cref="IsFeatureLevelTooHigh"/> set. Returns
    /// null if there is none.
    /// </summary>
    public static UnreadableStateException? FindFeatureLevelError(Exception? exception)
    {
        for (var current = exception; current is not null; current = current.InnerException)
        {
            if (current is UnreadableStateException { IsFeatureLevelTooHigh: true } error)
            {
                return error;
            }
        }

        return null;
    }
}
