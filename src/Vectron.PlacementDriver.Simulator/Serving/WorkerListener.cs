using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Vectron.PlacementDriver.GrpcServing;

namespace Vectron.PlacementDriver.Simulator.Serving;

/// <summary>A gRPC server without TLS for one worker, on a loopback port that the system chooses.</summary>
internal sealed class WorkerListener(WebApplication app) : IAsyncDisposable
{
    /// <summary>The listening address, as host:port.</summary>
    public string Address => new Uri(app.Urls.Single()).Authority;

    /// <summary>Starts listening.</summary>
    public static async Task<WorkerListener> StartAsync(WorkerEndpoint endpoint, CancellationToken cancellationToken)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(
            kestrel => kestrel.Listen(IPAddress.Loopback, 0, listener => listener.Protocols = HttpProtocols.Http2));
        builder.Services.AddSingleton(endpoint).AddSingleton<IHostLifetime, NoSignalsLifetime>().AddGrpc();
        var app = builder.Build();
        app.Use(next => context => CallDeadline.InvokeAsync(context, next));
        app.MapGrpcService<WorkerEndpoint>();
        await app.StartAsync(cancellationToken);
        return new WorkerListener(app);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => app.DisposeAsync();

    // Replaces the default host lifetime, which would handle signals for the whole process.
    private sealed class NoSignalsLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
