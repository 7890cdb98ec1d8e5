namespace Vectron.PlacementDriver.Client;

/// <summary>A response from the driver, together with details about the call.</summary>
/// <typeparam name="T">The response message.</typeparam>
/// <param name="Value">The response.</param>
/// <param name="Node">The address of the node that answered, as written in the options.</param>
/// <param name="Attempts">How many times the call was sent, at least 1.</param>
public sealed record PlacementAnswer<T>(T Value, string Node, int Attempts)
{
    /// <summary>The log index of the state that the response reflects, or null if the node did not report it.</summary>
    public long? AppliedIndex { get; init; }

    /// <summary>The node's role ("leader", "follower" or "candidate"), or null if the node did not report it.</summary>
    public string? Role { get; init; }

    /// <summary>Whether a write has changed anything; null for a read.</summary>
    public bool? Changed { get; init; }
}
