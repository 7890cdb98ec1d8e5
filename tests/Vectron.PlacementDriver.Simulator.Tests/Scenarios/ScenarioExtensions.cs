using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>Creates variants of a scenario.</summary>
internal static class ScenarioExtensions
{
    /// <summary>The same scenario with another kind of worker.</summary>
    public static Scenario WithWorkerKind(this Scenario scenario, WorkerKind kind) => kind == WorkerKind.Specification
        ? scenario with { SpecificationOnly = true, ReportsDiskIds = false, CanSplit = false }
        : scenario with { SpecificationOnly = false, FullSnapshots = kind == WorkerKind.FullSnapshots };
}
