using System.Net;
using Grpc.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Benchmarks.References;

/// <summary>The baseline for read benchmarks: the driver's web server and gRPC stack, with a constant response.</summary>
internal static class EmptyCallServer
{
    public static async Task RunAsync(int port)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.Http2.MaxStreamsPerConnection = 1024;
            kestrel.Listen(IPAddress.Loopback, port, listener => listener.Protocols = HttpProtocols.Http2);
        });
        builder.Services.AddRouting().AddSingleton<ConstantResponseService>().AddGrpc();
        var app = builder.Build();
        app.MapGrpcService<ConstantResponseService>();
        await app.RunAsync();
    }

    private sealed class ConstantResponseService : PlacementService.PlacementServiceBase
    {
        private static readonly Task<GetWorkerResponse> Response = Task.FromResult(new GetWorkerResponse
        {
            GrpcAddress = "127.0.0.1:6201",
            ShardId = 1,
            ShardEpoch = 1,
            LeaseExpiryUnixMs = 1_700_000_000_000,
        });

        public override Task<GetWorkerResponse> GetWorker(GetWorkerRequest request, ServerCallContext context) => Response;
    }
}
