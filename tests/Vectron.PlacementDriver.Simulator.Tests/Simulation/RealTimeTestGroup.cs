namespace Vectron.PlacementDriver.Simulator.Tests.Simulation;

/// <summary>
/// The xUnit collection for tests that depend on real time. These tests run alone, because CPU-heavy tests running in
/// parallel would make them time out.
/// </summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class RealTimeTestGroup
{
    public const string Name = "in real time";
}
