using System.Buffers.Binary;
using System.Collections.Concurrent;
using Google.Protobuf;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Cluster.Tests.Monitoring.Otlp;

namespace Vectron.PlacementDriver.Cluster.Tests.Monitoring;

/// <summary>A fake OTLP collector that accepts gRPC exports and records the spans.</summary>
internal sealed class FakeOtlpCollector : IAsyncDisposable
{
    private const int FrameHeaderSize = 5;

    private readonly WebApplication app;
    private int metricExportCount;

    private FakeOtlpCollector(WebApplication app) => this.app = app;

    /// <summary>The address to export to.</summary>
    public string Endpoint => app.Urls.Single();

    /// <summary>The spans received so far.</summary>
    public ConcurrentQueue<ReceivedSpan> Spans { get; } = [];

    /// <summary>The number of metric exports received so far.</summary>
    public int MetricExportCount => Volatile.Read(ref metricExportCount);

    public static async Task<FakeOtlpCollector> StartAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(
            System.Net.IPAddress.Loopback, 0, listener => listener.Protocols = HttpProtocols.Http2));
        var app = builder.Build();
        var collector = new FakeOtlpCollector(app);
        app.MapPost("/opentelemetry.proto.collector.trace.v1.TraceService/Export", async context =>
        {
            collector.RecordSpans(ExportTraceServiceRequest.Parser.ParseFrom(await ReadGrpcMessageAsync(context)));
            await WriteEmptyResponseAsync(context);
        });
        app.MapPost("/opentelemetry.proto.collector.metrics.v1.MetricsService/Export", async context =>
        {
            (await ReadGrpcMessageAsync(context)).Length.Should().BePositive();
            Interlocked.Increment(ref collector.metricExportCount);
            await WriteEmptyResponseAsync(context);
        });
        await app.StartAsync();
        return collector;
    }

    public ValueTask DisposeAsync() => app.DisposeAsync();

    private static async Task<byte[]> ReadGrpcMessageAsync(HttpContext context)
    {
        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body);
        var frame = body.ToArray();
        var length = BinaryPrimitives.ReadInt32BigEndian(frame.AsSpan(1));
        return frame[FrameHeaderSize..(FrameHeaderSize + length)];
    }

    private static async Task WriteEmptyResponseAsync(HttpContext context)
    {
        context.Response.ContentType = "application/grpc";
        await context.Response.Body.WriteAsync(new byte[FrameHeaderSize]);
        context.Response.AppendTrailer("grpc-status", "0");
    }

    private void RecordSpans(ExportTraceServiceRequest request)
    {
        foreach (var resource in request.ResourceSpans)
        {
            var node = resource.Resource.Attributes.Single(attribute => attribute.Key == "service.instance.id").Value.StringValue;
            foreach (var span in resource.ScopeSpans.SelectMany(scope => scope.Spans))
            {
                Spans.Enqueue(new ReceivedSpan(node, ToHex(span.TraceId), ToHex(span.SpanId), ToHex(span.ParentSpanId), span.Name));
            }
        }
    }

    private static string ToHex(ByteString bytes) => Convert.ToHexStringLower(bytes.Span);
}
