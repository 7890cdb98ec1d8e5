using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Cli.Probing;

/// <summary>What <c>doctor --probe</c> found.</summary>
/// <param name="WorkerCount">How many workers were asked.</param>
/// <param name="Failures">The reads that failed twice.</param>
internal sealed record ProbeResult(int WorkerCount, ImmutableArray<ProbeFailure> Failures)
{
    /// <summary>The result if there was no worker to ask.</summary>
    public static ProbeResult None { get; } = new(WorkerCount: 0, Failures: []);

    /// <summary>Whether failed reads were left out, because the driver reports their shards' outage by now.</summary>
    public bool OmitsKnownOutage { get; init; }
}
