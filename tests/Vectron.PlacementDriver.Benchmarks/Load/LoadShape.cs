namespace Vectron.PlacementDriver.Benchmarks.Load;

/// <summary>The concurrency and rate of a load test.</summary>
/// <param name="Connections">The number of HTTP/2 connections.</param>
/// <param name="Streams">The number of concurrent calls on each connection.</param>
/// <param name="CallsPerSecond">The total rate of all connections, or null to call as fast as possible.</param>
/// <param name="RecordsLatencies">Whether each call's latency is recorded, which slows the generator a little.</param>
internal sealed record LoadShape(int Connections, int Streams, double? CallsPerSecond = null, bool RecordsLatencies = false)
{
    /// <inheritdoc/>
    public override string ToString() =>
        Connections * Streams == 1 ? "one at a time" : FormattableString.Invariant($"{Connections * Streams:N0} in flight");
}
