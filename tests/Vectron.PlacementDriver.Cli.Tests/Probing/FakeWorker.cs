using System.Collections.Concurrent;
using System.Net;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Probing;

/// <summary>A gRPC server on loopback that answers each get with the status that the test chooses.</summary>
internal sealed class FakeWorker(Func<GetVectorRequest, Status> answer)
    : WorkerService.WorkerServiceBase, IAsyncDisposable
{
    private WebApplication app = null!;

    /// <summary>What a working worker answers to the probe.</summary>
    public static Status NotFound { get; } = new(StatusCode.NotFound, "not found");

    /// <summary>What a worker may answer to a stuck get, just before the deadline.</summary>
    public static Status TimedOut { get; } = new(StatusCode.Internal, "failed to perform GetVector: timeout");

    /// <summary>How long each answer takes.</summary>
    public TimeSpan Delay { get; set; }

    public string Address => new Uri(app.Urls.Single()).Authority;

    public ConcurrentBag<GetVectorRequest> Requests { get; } = [];

    public static async Task<FakeWorker> StartAsync(Func<GetVectorRequest, Status> answer)
    {
        var worker = new FakeWorker(answer);
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(
            IPAddress.Loopback, 0, listener => listener.Protocols = HttpProtocols.Http2));
        builder.Services.AddGrpc();
        builder.Services.AddSingleton(worker);
        worker.app = builder.Build();
        worker.app.MapGrpcService<FakeWorker>();
        await worker.app.StartAsync();
        return worker;
    }

    public override async Task<GetVectorResponse> GetVector(GetVectorRequest request, ServerCallContext context)
    {
        Requests.Add(request);
        await Task.Delay(Delay, context.CancellationToken);
        context.Status = answer(request);
        return new GetVectorResponse();
    }

    public ValueTask DisposeAsync() => app.DisposeAsync();
}
