using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.StateMachine.Tests.Shards;

/// <summary>Tests shards and workers that refer to an id which the state does not list.</summary>
public sealed class DanglingShardReferenceTests
{
    private const ulong UnknownId = 99;

    private readonly TestCluster cluster = TestCluster.WithOneShard();

    [Fact]
    public void HasListedShard_UnknownShard_CountsItAsListed()
    {
        var worker = cluster.Worker(1) with { Shards = [UnknownId] };

        ShardRetirement.HasListedShard(cluster.Current, worker).Should().BeTrue();
    }

    [Fact]
    public void ApplyReport_ReplicaOnUnknownWorker_StillMarksTheShardLeaderless()
    {
        cluster.SetShard(cluster.Shard(1) with
        {
            Bootstrapped = true,
            Replicas = [1, 2, UnknownId],
            Outsiders = [new Outsider(1, cluster.UnixMs)],
        });
        var draft = new PlacementDraft(cluster.Current, cluster.UnixMs + LeaderAbsence.LeaderlessAfterMs);

        LeaderAbsence.ApplyReport(draft, cluster.Shard(1), reporterId: 1);

        draft.FindShard(1)!.Leaderless.Should().BeTrue();
    }
}
