namespace Vectron.PlacementDriver.Benchmarks.Load;

/// <summary>The concurrency and rate of a load.</summary>
/// <param name="Connections">HTTP/2 connections.</param>
/// <param name="Streams">Concurrent calls on each connection.</param>
/// <param name="CallsPerSecond">The total rate of all connections; null for as fast as possible.</param>
/// <param name="WithLatencies">Whether each call's latency is recorded, which slows the generator a little.</param>
internal sealed record LoadShape(int Connections, int Streams, double? CallsPerSecond = null, bool WithLatencies = false)
{
    /// <inheritdoc/>
    public override string ToString() =>
        Connections * Streams == 1 ? "one at a time" : FormattableString.Invariant($"{Connections * Streams:N0} in flight");
}
