using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>Creates variants of a scenario.</summary>
internal static class ScenarioExtensions
{
    /// <summary>The same scenario with another kind of worker.</summary>
    public static Scenario WithWorkerKind(this Scenario scenario, WorkerKind kind) => kind == WorkerKind.Specification
        ? scenario with { SpecificationOnly = true, ForgetsIndex = false, ReportsDiskIds = false, CanSplit = false }
        : scenario with
        {
            SpecificationOnly = false,
            FullSnapshots = kind != WorkerKind.Today,
            ForgetsIndex = kind == WorkerKind.ForgetsIndex,
        };

    /// <summary>The same scenario with the manual's optional heartbeat, and the setting that goes with it.</summary>
    public static Scenario WithHeartbeatEverySecond(this Scenario scenario) =>
        scenario.WithSetting("suspect_after_ms", 3000) with { HeartbeatInterval = TimeSpan.FromSeconds(1) };

    /// <summary>The same scenario with a cluster setting that is changed before the first step.</summary>
    public static Scenario WithSetting(this Scenario scenario, string setting, long value)
    {
        var step = new ScenarioStep { At = TimeSpan.Zero, Do = StepKind.Set, Setting = setting, Value = value };
        return scenario with { Steps = scenario.Steps.Insert(0, step) };
    }

    /// <summary>The same scenario with learners. Every third seed also has prompt workers that hand over.</summary>
    public static Scenario WithOptionalChanges(this Scenario scenario) =>
        scenario with { Learners = true, Prompt = scenario.Seed % 3 == 0, LeaderTransfer = scenario.Seed % 3 == 0 };
}
