using System.Collections.Concurrent;
using System.Net;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.GrpcServing;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.WorkerCheck.Lab;

/// <summary>Plays the driver on a loopback port. It decides nothing: the recipes write the workers' lists.</summary>
internal sealed class LabDriver : PlacementService.PlacementServiceBase, IAsyncDisposable
{
    private static readonly TimeSpan WarmUpTimeout = TimeSpan.FromSeconds(60);

    private readonly ConcurrentQueue<DriverRecord> records = new();
    private readonly WebApplication app;

    private LabDriver()
    {
        // An empty builder reads no variables and no files of settings.
        var options = new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory };
        var builder = WebApplication.CreateEmptyBuilder(options);
        builder.WebHost.UseKestrelCore().ConfigureKestrel(
            kestrel => kestrel.Listen(IPAddress.Loopback, 0, listener => listener.Protocols = HttpProtocols.Http2));
        builder.Services.AddSingleton(this).AddGrpc();
        app = builder.Build();
        app.Use(next => context => CallDeadline.InvokeAsync(context, next));
        app.MapGrpcService<LabDriver>();
    }

    /// <summary>The listening address, as host:port.</summary>
    public string Address => new Uri(app.Urls.Single()).Authority;

    public static async Task<LabDriver> StartAsync(CancellationToken cancellationToken)
    {
        var driver = new LabDriver();
        try
        {
            await driver.app.StartAsync(cancellationToken);
            await driver.WarmUpAsync(cancellationToken);
            return driver;
        }
        catch
        {
            await driver.DisposeAsync();
            throw;
        }
    }

    public void Add(DriverRecord record) => records.Enqueue(record);

    // A starting worker makes one of the next two calls, and ignores the answer.
    public override Task<ListWorkersResponse> ListWorkers(ListWorkersRequest request, ServerCallContext context) =>
        Task.FromResult(new ListWorkersResponse());

    public override Task<GetLeaderResponse> GetLeader(GetLeaderRequest request, ServerCallContext context) =>
        Task.FromResult(new GetLeaderResponse());

    public override Task<RegisterWorkerResponse> RegisterWorker(
        RegisterWorkerRequest request, ServerCallContext context)
    {
        var record = Find(record => record.RaftAddress == request.RaftAddress);
        record.Register(request);
        return Task.FromResult(new RegisterWorkerResponse { Success = true, WorkerId = $"{record.Id}" });
    }

    public override Task<HeartbeatResponse> Heartbeat(HeartbeatRequest request, ServerCallContext context)
    {
        var record = Find(record => $"{record.Id}" == request.WorkerId);
        record.AddHeartbeat(request);
        return Task.FromResult(
            new HeartbeatResponse { Ok = true, AssignmentsEpoch = 1, Message = record.FormatList() });
    }

    public ValueTask DisposeAsync() => app.DisposeAsync();

    // A worker exits if its first call takes a few seconds, which the JIT compiler can need on a busy machine.
    private async Task WarmUpAsync(CancellationToken cancellationToken)
    {
        using var channel = LabChannel.Open(Address);
        var deadline = TimeProvider.System.GetUtcNow().UtcDateTime + WarmUpTimeout;
        try
        {
            await new PlacementService.PlacementServiceClient(channel)
                .ListWorkersAsync(new ListWorkersRequest(), deadline: deadline, cancellationToken: cancellationToken);
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new IOException($"cannot reach the check's own driver at {Address}: {failure.StatusCode}", failure);
        }
    }

    private DriverRecord Find(Func<DriverRecord, bool> matches) => records.FirstOrDefault(matches)
        ?? throw new RpcException(new Status(StatusCode.NotFound, "vectron-worker-check did not start this worker"));
}
