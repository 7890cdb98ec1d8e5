namespace Vectron.PlacementDriver.Simulator.Tests.Simulation;

/// <summary>
/// Tests that depend on real time. They run alone, because CPU-heavy tests in parallel would make them time out.
/// </summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class InRealTime
{
    public const string Name = "in real time";
}
