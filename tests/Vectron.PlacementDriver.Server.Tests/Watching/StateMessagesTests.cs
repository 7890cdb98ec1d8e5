using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.Server.Watching;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Server.Tests.Watching;

public sealed class StateMessagesTests
{
    private static readonly Shard ShardWithUnpublishedEpoch = new()
    {
        Id = 3,
        Collection = "docs",
        Dimension = 4,
        Distance = Distance.Cosine,
        Range = new KeyRange(0, ulong.MaxValue),
        Epoch = 5,
        ReplicationFactor = 3,
        Replicas = [1, 2, 4],
        BootstrapMembers = [1, 2, 3],
        LeaderId = 1,
        Published = new Membership(4, [1, 2, 3]),
    };

    [Fact]
    public void RouteView_ShardWithAnUnpublishedEpoch_UsesThePublishedEpoch()
    {
        var route = StateMessages.ToRouteView(
            new Planning.Shards.ShardStatus(ShardWithUnpublishedEpoch, Leader: null, Targets: [], IsReady: true));

        (route.Epoch, string.Join(' ', route.Replicas)).Should().Be((4, "1 2 3"));
    }

    [Fact]
    public void OperatorView_ShardWithAnUnpublishedEpoch_UsesTheNewestEpoch()
    {
        var view = StateMessages.Of(ShardWithUnpublishedEpoch);

        (view.Epoch, string.Join(' ', view.Replicas)).Should().Be((5, "1 2 4"));
    }
}
