using System.Diagnostics;
using Microsoft.Extensions.Time.Testing;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Tests.Scheduling;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Diagnostics;

/// <summary>Uses the real exporter, so that a change of its events is noticed.</summary>
public sealed class ExportFailureLogTests
{
    [Fact]
    public void Export_ToAClosedPort_WarnsEveryFiveMinutesWithoutThePassword()
    {
        var port = FreePorts.Take();
        var endpoint = new Uri($"http://anna:hunter2@127.0.0.1:{port}");
        var time = new FakeTimeProvider();
        var log = new RecordingLogger<ExportFailureLog>();
        using var failureLog = new ExportFailureLog(endpoint, new TelemetryVariables([]), time, log);
        using var handler = new SocketsHttpHandler { UseProxy = false };
        using var exporter = new OtlpTraceExporter(
            new OtlpExporterOptions { Endpoint = endpoint, HttpClientFactory = () => new HttpClient(handler) });
        using var span = new Activity("call");

        int ExportAfter(int minutes)
        {
            time.Advance(TimeSpan.FromMinutes(minutes));
            exporter.Export(new Batch<Activity>([span], count: 1)).Should().Be(ExportResult.Failure);
            return log.Lines.Count;
        }

        new[] { ExportAfter(0), ExportAfter(4), ExportAfter(1) }.Should().Equal(1, 1, 2);
        log.Lines[0].Message.Should().ContainAll($"127.0.0.1:{port}", "refused").And.NotContain("hunter2");
    }

    [Fact]
    public void Export_WithAHeaderThatTheLibraryQuotes_ShowsNoPartOfIt()
    {
        const string Headers = "Authorization: Basic hunter2==";
        var endpoint = new Uri($"http://127.0.0.1:{FreePorts.Take()}");
        var variables = new TelemetryVariables([new("OTEL_EXPORTER_OTLP_HEADERS", Headers)]);
        var log = new RecordingLogger<ExportFailureLog>();
        using var failureLog = new ExportFailureLog(endpoint, variables, new FakeTimeProvider(), log);
        using var exporter = new OtlpTraceExporter(new OtlpExporterOptions { Endpoint = endpoint, Headers = Headers });
        using var span = new Activity("call");

        exporter.Export(new Batch<Activity>([span], count: 1));

        log.Lines.Should().ContainSingle()
            .Which.Message.Should().Contain("(hidden)").And.NotContainAny("Authorization", "Basic", "hunter2");
    }
}
