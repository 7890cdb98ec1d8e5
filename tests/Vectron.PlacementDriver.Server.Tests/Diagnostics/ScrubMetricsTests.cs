using System.Globalization;
using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Tests.Rpc;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Server.Tests.Diagnostics;

[Collection(NonParallelCollection.Name)]
public sealed class ScrubMetricsTests : ServiceFixture
{
    [Theory]
    [InlineData(0, false, 0)]
    [InlineData(10, false, 8)]
    [InlineData(10, true, 3)]
    public async Task ScrubAge_OfAWrittenShard_CountsFromItsLastCleanScrubOrItsCreation(ulong appliedIndex, bool isScrubbed, double expectedSeconds)
    {
        await AddWorkersAsync(3);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        ReportAfter(seconds: 5, appliedIndex);
        if (isScrubbed)
        {
            var result = new ScrubResult(Replication.Current.Revision, appliedIndex, [], []);
            Replication.Apply(new RecordScrub([new(1, 1, [1, 2, 3], [], result)])).IsAccepted.Should().BeTrue();
        }

        ReportAfter(seconds: 3, appliedIndex);

        // Steady heartbeats are buffered, so the state's clock advances only with the next log entry.
        await Client.RegisterRerankerAsync(new RegisterRerankerRequest { GrpcAddress = "reranker:9090" });

        using var http = new HttpClient();
        var metrics = await http.GetStringAsync(new Uri(Server.Http, "/metrics"));
        var value = Regex.Match(metrics, @"^vectron_pd_scrub_age_seconds\S* (\S+)", RegexOptions.Multiline).Groups[1].Value;
        double.Parse(value, CultureInfo.InvariantCulture).Should().Be(expectedSeconds);
    }

    // Only shard 1 is written to.
    private void ReportAfter(int seconds, ulong appliedIndex)
    {
        Time.Advance(TimeSpan.FromSeconds(seconds));
        foreach (var worker in Replication.Current.Workers.Values)
        {
            Replication.Apply(new RecordHeartbeat(
                worker.Id,
                WorkerLoad.None,
                [.. worker.Shards],
                [.. worker.Shards.Select(id => new ShardLeaderReport(id, 1))],
                [],
                [.. worker.Shards.Select(id => new ShardProgressReport(id, id == 1 ? appliedIndex : 0, 1))])).IsAccepted.Should().BeTrue();
        }
    }
}
