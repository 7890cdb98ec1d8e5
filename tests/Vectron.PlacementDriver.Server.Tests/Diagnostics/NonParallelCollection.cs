namespace Vectron.PlacementDriver.Server.Tests.Diagnostics;

/// <summary>
/// Groups the tests that must run alone. Some check metrics, and a metrics exporter sees the meters of every server in
/// the process. Others use all CPU cores, which would make concurrent tests time out.
/// </summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class NonParallelCollection
{
    public const string Name = "Non-parallel tests";
}
