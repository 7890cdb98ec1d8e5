namespace Vectron.PlacementDriver.Cli.Tests.Fixtures;

/// <summary>
/// The xUnit collection of tests that share one <see cref="ClusterFixture"/>. Each test must undo its changes.
/// </summary>
[CollectionDefinition(Name)]
public sealed class SharedCluster : ICollectionFixture<ClusterFixture>
{
    public const string Name = "cluster";
}
