using System.Collections.Immutable;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Tests.Nodes;

/// <summary>
/// A complete node that runs in the test's process. It holds the placement state, handles proposals and reads, and
/// listens on a real loopback port.
/// </summary>
internal sealed class HostNode(ReplicationOptions options) : IAsyncDisposable
{
    private WebApplication? listener;

    public RecordingLogger Log { get; } = new();

    public FaultInterceptor Faults { get; } = new();

    public ReplicationOptions Options => options;

    public ulong NodeId => options.NodeId;

    public ReplicationHost Host { get; private set; } = null!;

    public async Task StartAsync()
    {
        Host = ReplicationHost.Open(options, Log, TimeProvider.System);
        listener = await ListenAsync(options, Host.PeerServer, Faults);
        await Host.StartAsync(CancellationToken.None);
    }

    public static async Task<WebApplication> ListenAsync(
        ReplicationOptions options, PeerServer server, FaultInterceptor faults)
    {
        var builder = WebApplication.CreateSlimBuilder();
        _ = builder.Logging.ClearProviders();
        _ = builder.WebHost.ConfigureKestrel(kestrel => kestrel.ListenLocalhost(options.Address.Port, endpoint => endpoint.Protocols = HttpProtocols.Http2));
        _ = builder.Services.AddSingleton(server).AddSingleton(faults);
        _ = builder.Services.AddGrpc(grpc =>
        {
            grpc.MaxReceiveMessageSize = null;
            grpc.Interceptors.Add<FaultInterceptor>();
        });
        var app = builder.Build();
        _ = app.MapGrpcService<PeerServer>();
        await app.StartAsync();
        return app;
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref listener, null) is { } runningListener)
        {
            await runningListener.DisposeAsync();
            await Host.DisposeAsync();
        }
    }

    /// <summary>Creates and starts three nodes, by default with <see cref="TestCluster.SteadyTimings"/>.</summary>
    public static async Task<ImmutableArray<HostNode>> StartThreeAsync(string folder, RaftTimings? timings = null)
    {
        var nodes = CreateThree(folder, options => options with { Timings = timings ?? TestCluster.SteadyTimings });
        await Task.WhenAll(nodes.Select(node => node.StartAsync()));
        return nodes;
    }

    /// <summary>Creates three nodes without starting them.</summary>
    public static ImmutableArray<HostNode> CreateThree(string folder, Func<ReplicationOptions, ReplicationOptions>? configure = null)
    {
        configure ??= options => options;
        var members = TestCluster.CreateMembers(3);
        return [.. members.Select(member => new HostNode(configure(new ReplicationOptions
        {
            NodeId = member.NodeId,
            ClusterNumber = 7,
            InitialMembers = members,
            GrpcAddress = "localhost:1",
            DataDirectory = folder,
            Version = "test",
            Timings = TestCluster.Timings with { HeartbeatInterval = TimeSpan.FromMilliseconds(100) },
            SnapshotInterval = 1000,
            MaxQueue = 1000,
            StateComparisonInterval = TimeSpan.FromMilliseconds(50),
        })))];
    }
}
