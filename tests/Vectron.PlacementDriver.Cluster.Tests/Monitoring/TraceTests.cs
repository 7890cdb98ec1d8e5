using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cluster.Tests.Monitoring;

/// <summary>Checks the traces that real processes export to a collector.</summary>
[Trait("Category", "Long")]
public sealed class TraceTests
{
    private const string CallerTraceId = "0af7651916cd43dd8448eb211c80319c";
    private const string CallerSpanId = "b7ad6b7169203331";

    [Fact]
    public async Task Write_ThroughAFollower_ProducesOneTraceAcrossAllThreeNodes()
    {
        await using var collector = await FakeOtlpCollector.StartAsync();
        // The nodes inherit these environment variables. The first raises the export timeout, because the default of
        // 10 s is too short on a busy machine. The other two shorten the export intervals.
        Environment.SetEnvironmentVariable("OTEL_EXPORTER_OTLP_TIMEOUT", "60000");
        Environment.SetEnvironmentVariable("OTEL_BSP_SCHEDULE_DELAY", "200");
        Environment.SetEnvironmentVariable("OTEL_METRIC_EXPORT_INTERVAL", "500");

        // OpenTelemetry's exporter uses the machine's HTTP proxy, because a collector may be outside the network.
        Environment.SetEnvironmentVariable("no_proxy", new Uri(collector.Endpoint).Host);
        await using var cluster = await ProcessCluster.StartAsync(3, "-otlp-endpoint", collector.Endpoint, "-trace-percent", "0");
        var leader = await cluster.GetLeaderAsync();
        var follower = cluster.Nodes.First(node => node != leader);

        await follower.Client.RegisterWorkerAsync(
            new RegisterWorkerRequest { GrpcAddress = "127.0.0.1:6201", RaftAddress = "127.0.0.1:7201" },
            new Metadata { { "traceparent", $"00-{CallerTraceId}-{CallerSpanId}-01" } });

        IReadOnlyList<ReceivedSpan> trace = [];
        await Eventually.TrueAsync(
            () =>
            {
                trace = [.. collector.Spans.Where(span => span.TraceId == CallerTraceId)];
                return Task.FromResult(IsComplete(trace) && trace.Select(span => span.Node).Distinct().Count() == 3);
            },
            () => $"all nodes should take part in one trace without gaps; received spans:\n{string.Join('\n', trace)}\n"
                + string.Join('\n', cluster.Nodes.Select(node => node.Output)));
        await Eventually.TrueAsync(() => Task.FromResult(collector.MetricExportCount > 0), () => "metrics should be sent");

        GetSpanNames(follower).Should().Contain(["propose", "send batch"]);
        GetSpanNames(leader).Should().Contain(["commit entry", "append to peer"]);
        GetSpanNames(cluster.Nodes.Single(node => node != leader && node != follower)).Should().Contain("take entries");
        collector.Spans.Should().OnlyContain(span => span.TraceId == CallerTraceId, "only the trace that the caller started is sampled");

        IEnumerable<string> GetSpanNames(DriverProcess node) =>
            trace.Where(span => span.Node == $"1/{node.NodeId}").Select(span => span.Name);
    }

    // Nodes export their spans at different times, so a parent span may still be missing.
    private static bool IsComplete(IReadOnlyList<ReceivedSpan> trace)
    {
        var ids = trace.Select(span => span.Id).Append(CallerSpanId).ToHashSet();
        return trace.Any(span => span.ParentId == CallerSpanId) && trace.All(span => ids.Contains(span.ParentId));
    }
}
