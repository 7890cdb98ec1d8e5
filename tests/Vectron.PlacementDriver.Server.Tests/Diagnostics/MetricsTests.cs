using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Tests.Rpc;

namespace Vectron.PlacementDriver.Server.Tests.Diagnostics;

[Collection(NonParallelCollection.Name)]
public sealed class MetricsTests : ServiceFixture
{
    [Fact]
    public async Task MetricsEndpoint_ReportsRpcCountsAndClusterState()
    {
        await AddWorkersAsync(2);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        await GetFailureStatusAsync(Client.GetWorkerAsync(new GetWorkerRequest { Collection = "x" }));
        await Client.GetWorkerAsync(new GetWorkerRequest { Collection = "docs" });

        using var http = new HttpClient();
        var metrics = await http.GetStringAsync(new Uri(Server.Http, "/metrics"));

        metrics.Should().MatchRegex("vectron_pd_rpc_duration_seconds_count\\{[^}]*method=\"GetWorker\",status=\"NotFound\"[^}]*\\} 1")
            .And.MatchRegex("vectron_pd_rpc_duration_seconds_count\\{[^}]*method=\"GetWorker\",status=\"OK\"[^}]*\\} 1")
            .And.MatchRegex("vectron_pd_rpc_duration_seconds_count\\{[^}]*method=\"RegisterWorker\",status=\"OK\"[^}]*\\} 2")
            .And.MatchRegex("vectron_pd_workers\\{[^}]*healthy=\"true\",state=\"ready\"[^}]*\\} 2")
            .And.MatchRegex("vectron_pd_role\\{[^}]*role=\"leader\"[^}]*\\} 1")
            .And.MatchRegex("vectron_pd_collections[^\\n]* 1")
            .And.MatchRegex("vectron_pd_shards_without_leader[^\\n]* 16")
            .And.MatchRegex("vectron_pd_shards_under_replicated[^\\n]* 16")
            .And.MatchRegex("vectron_pd_moves\\{[^}]*kind=\"rebalance\"[^}]*\\} 0")
            .And.MatchRegex("vectron_pd_reshapes\\{[^}]*kind=\"split\"[^}]*\\} 0")
            .And.MatchRegex("vectron_pd_scheduling_paused\\{[^}]*kind=\"leader-balance\"[^}]*\\} 0")
            .And.MatchRegex("vectron_pd_frozen[^\\n]* 0")
            .And.MatchRegex("vectron_pd_shards_hot[^\\n]* 0");
    }

    [Fact]
    public async Task ZoneLoss_CountsTheShardsWithAMajorityInEachZone()
    {
        foreach (var (host, zone) in new[] { ("w1", "a"), ("w2", "a"), ("w3", "b") })
        {
            var registration = await Client.RegisterWorkerAsync(
                new RegisterWorkerRequest { GrpcAddress = $"{host}:9090", RaftAddress = $"{host}:9191", Zone = zone });
            await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = registration.WorkerId });
        }

        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        await ReportLeadershipAsync(1);

        using var http = new HttpClient();
        var metrics = await http.GetStringAsync(new Uri(Server.Http, "/metrics"));

        metrics.Should().MatchRegex("vectron_pd_zone_loss_shards\\{[^}]*zone=\"a\"[^}]*\\} 16")
            .And.MatchRegex("vectron_pd_zone_loss_shards\\{[^}]*zone=\"b\"[^}]*\\} 0");
    }
}
