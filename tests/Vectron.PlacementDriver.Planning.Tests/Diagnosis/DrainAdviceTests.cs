using Vectron.PlacementDriver.StateMachine.Collections;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <summary>A worker without full snapshots is draining, and holds a replica of a written shard.</summary>
public sealed class DrainAdviceTests
{
    [Theory]
    [InlineData(1, false)]
    [InlineData(3, true)]
    public void Advice_AsksForFullSnapshots_OnlyIfTheReplicaMustBeReplaced(int factor, bool asks)
    {
        var cluster = new SingleShardFixture().Cluster;
        cluster.Apply(new SetCollectionPlacement("docs", factor, CollectionPlacement.Default, Forced: false));
        var draining = cluster.Worker(1) with { DrainingSinceUnixMs = cluster.UnixMs };

        var state = cluster.Current with { Workers = cluster.Current.Workers.SetItem(1, draining) };

        var advice = state.GetFinding("worker-draining")!.Advice;
        advice.Contains("full_snapshots", StringComparison.Ordinal).Should().Be(asks, advice);
    }
}
