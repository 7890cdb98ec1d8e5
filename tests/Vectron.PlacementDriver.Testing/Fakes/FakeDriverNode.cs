using System.Net;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Vectron.PlacementDriver.Testing.Fakes;

/// <summary>A fake driver node with a real gRPC listener. The test supplies its responses.</summary>
public sealed class FakeDriverNode : IAsyncDisposable
{
    private readonly WebApplication app;

    private FakeDriverNode(WebApplication app) => this.app = app;

    /// <summary>
    /// Produces the response to a call. Throw an <see cref="RpcException"/> to return an error status.
    /// </summary>
    public delegate Task<IMessage> Handler(IMessage request, ServerCallContext context);

    public string Address => new Uri(app.Urls.Single()).Authority;

    public static async Task<FakeDriverNode> StartAsync(Handler handler, Handler? watchHandler = null)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(
            IPAddress.Loopback, 0, listener => listener.Protocols = HttpProtocols.Http2));
        builder.Services.AddGrpc();
        builder.Services.AddSingleton(new FakePlacementService(handler));
        builder.Services.AddSingleton(new FakeClusterService(handler));
        builder.Services.AddSingleton(new FakeBackupService(handler));
        builder.Services.AddSingleton(new FakeWorkerService(handler));
        builder.Services.AddSingleton(new FakeWatchService(watchHandler));
        var app = builder.Build();
        app.MapGrpcService<FakePlacementService>();
        app.MapGrpcService<FakeClusterService>();
        app.MapGrpcService<FakeBackupService>();
        app.MapGrpcService<FakeWorkerService>();
        app.MapGrpcService<FakeWatchService>();
        await app.StartAsync();
        return new FakeDriverNode(app);
    }

    public static Task<FakeDriverNode> StartAsync(Func<IMessage, IMessage> respond) =>
        StartAsync((request, _) => Task.FromResult(respond(request)));

    public static Task<FakeDriverNode> StartFailingAsync(StatusCode status, string detail = "refused by the test") =>
        StartAsync((_, _) => throw new RpcException(new Status(status, detail)));

    /// <summary>Returns a loopback address that nothing listens on.</summary>
    public static string GetUnusedAddress() => $"127.0.0.1:{FreePorts.Take()}";

    public async ValueTask DisposeAsync() => await app.DisposeAsync();
}
