using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Simulator.Replay;

/// <summary>How a recording is played.</summary>
internal sealed record ReplayOptions
{
    /// <summary>The driver's nodes.</summary>
    public required ImmutableArray<string> Addresses { get; init; }

    /// <summary>The speed relative to the recording, or null for no pauses between calls.</summary>
    public double? Speed { get; init; } = 1;

    /// <summary>Which node gets which call.</summary>
    public ReplayRoute Route { get; init; }

    /// <summary>RPCs that may answer UNIMPLEMENTED.</summary>
    public ImmutableArray<string> UnimplementedAllowed { get; init; } = [];

    /// <summary>How long a call is retried while no node is available.</summary>
    public TimeSpan RetryTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>How long to wait for one node before trying the next.</summary>
    public TimeSpan AttemptTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The number of lookups per collection and node in the final probe.</summary>
    public int Lookups { get; init; } = 200;
}
