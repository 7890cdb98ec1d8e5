using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Simulator.Replay;

/// <summary>Options for replaying a recording.</summary>
internal sealed record ReplayOptions
{
    /// <summary>The addresses of the driver's nodes.</summary>
    public required ImmutableArray<string> Addresses { get; init; }

    /// <summary>The speed relative to the recording, or null for no pauses between calls.</summary>
    public double? Speed { get; init; } = 1;

    /// <summary>How calls are distributed among the nodes.</summary>
    public ReplayRoute Route { get; init; }

    /// <summary>RPCs that may return UNIMPLEMENTED.</summary>
    public ImmutableArray<string> OptionalMethods { get; init; } = [];

    /// <summary>How long a call is retried while no node is available.</summary>
    public TimeSpan RetryTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>How long to wait for one node before trying the next.</summary>
    public TimeSpan AttemptTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// How many vector ids of each collection are looked up on each node after the replay (see
    /// <see cref="FinalProbe"/>).
    /// </summary>
    public int LookupsPerCollection { get; init; } = 200;
}
