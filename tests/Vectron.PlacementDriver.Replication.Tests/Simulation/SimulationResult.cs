using System.Globalization;

namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>The result of simulating one seed.</summary>
internal sealed class SimulationResult(int seed, EventLoop loop, SimulationAudit audit)
{
    /// <summary>The violated invariant; null if the run passed.</summary>
    public string? Violation => loop.Failure is InvalidOperationException violation ? violation.Message : loop.Failure?.ToString();

    public ulong TraceHash => loop.TraceHash;

    public long EventCount => loop.EventCount;

    public SimulationAudit Audit => audit;

    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"seed {seed}: trace {loop.TraceHash:x16}, {loop.EventCount} events in {loop.NowTicks / 1e7:F1} s, {audit.AcknowledgedWriteCount} writes acknowledged, {audit.UnknownOutcomeCount} unknown, {audit.RefusedWriteCount} refused, {audit.ReadCount} reads, {audit.RefusedReadCount} refused{(Violation is { } violation ? $"\nVIOLATION: {violation}" : "")}");
}
