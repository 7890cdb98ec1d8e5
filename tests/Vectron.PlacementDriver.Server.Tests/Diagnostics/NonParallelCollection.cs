namespace Vectron.PlacementDriver.Server.Tests.Diagnostics;

/// <summary>
/// Tests that must not run in parallel with others. Metrics exporters see the meters of every server in the process,
/// and tests that use all CPU cores would make other tests time out.
/// </summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class NonParallelCollection
{
    public const string Name = "Non-parallel tests";
}
