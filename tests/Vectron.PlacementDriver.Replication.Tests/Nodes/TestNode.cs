using System.Net;
using System.Text;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Tests.Nodes;

/// <summary>A node in this process, with a real listener on loopback.</summary>
internal sealed class TestNode : IAsyncDisposable
{
    private WebApplication? listener;

    public TestNode(ReplicationOptions options) => Options = options;

    public ReplicationOptions Options { get; set; }

    public RecordingLogger Log { get; } = new();

    public FaultInterceptor Faults { get; } = new();

    public TimeProvider Time { get; set; } = TimeProvider.System;

    public KeyValueState State { get; private set; } = new();

    public RaftNode Raft { get; private set; } = null!;

    public Func<CancellationToken, Task>? BeforeFlush { get; set; }

    /// <summary>The node id in every caller's simulated certificate; null for callers without a certificate.</summary>
    public ulong? CertificateNodeId { get; set; }

    /// <summary>A listener factory to use instead of sockets; null to listen on loopback.</summary>
    public IConnectionListenerFactory? ListenerFactory { get; set; }

    public string Folder => Path.Combine(Options.DataDirectory, $"node-{Options.NodeId}");

    public bool IsRunning => listener is not null;

    public async Task StartAsync()
    {
        State = new KeyValueState
        {
            BeforeSnapshotWrite = State.BeforeSnapshotWrite,
            BeforeSnapshotRestore = State.BeforeSnapshotRestore,
            OnApplied = State.OnApplied,
        };
        Raft = await Task.Run(() => RaftNode.Open(Options, State, Log, Time, BeforeFlush));
        try
        {
            listener = await ListenAsync();
            await Raft.StartAsync(CancellationToken.None);
        }
        catch
        {
            await StopAsync();
            throw;
        }
    }

    /// <summary>
    /// Stops the node without transferring leadership, which is as close to a crash as an in-process node gets.
    /// </summary>
    public async Task StopAsync()
    {
        if (Interlocked.Exchange(ref listener, null) is { } runningListener)
        {
            await runningListener.DisposeAsync();
        }

        await Raft.DisposeAsync();
    }

    public async Task RestartAsync()
    {
        await StopAsync();
        await StartAsync();
    }

    /// <summary>Changes the port on which the node listens after its next start.</summary>
    public void ChangePort(int port) => Options = Options with
    {
        InitialMembers =
        [
            .. Options.InitialMembers.Select(member => member.NodeId == Options.NodeId
                ? member with { Address = PeerAddress.Parse($"localhost:{port}") } : member),
        ],
    };

    public async Task<(long Index, long Term)?> PutAsync(string key, string value)
    {
        var payload = $"{key}={value}";
        var proposal = new ProposalContext(payload);
        using var timeout = new CancellationTokenSource(TestWait.Timeout);
        var outcome = await Raft.ReplicateAsync(Encoding.UTF8.GetBytes(payload), Raft.LeadershipTerm, proposal, timeout.Token);
        return outcome is ReplicationOutcome.IndexApplied ? proposal.LogPosition : null;
    }

    /// <summary>Creates a peer client for this node. The test supplies the caller's metadata with each call.</summary>
    public PeerService.PeerServiceClient CreatePeerClient() =>
        new(PeerConnection.Open(Options.NodeId, Options.Address, Options.Timings, Options.ConfigureTls)
            .Intercept(new ChecksumAdder()));

    /// <summary>Creates the headers for a call from another node to this node.</summary>
    public Metadata CreateHeadersFrom(TestNode other) => PeerMetadata.Write(other.Raft.Local.CreateCallerFor(Raft.Local.Identity));

    public async ValueTask DisposeAsync()
    {
        if (IsRunning)
        {
            await StopAsync();
        }
    }

    private static void UseHttp2(ListenOptions endpoint) => endpoint.Protocols = HttpProtocols.Http2;

    private async Task<WebApplication> ListenAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        _ = builder.Logging.ClearProviders();
        if (ListenerFactory is null)
        {
            _ = builder.WebHost.ConfigureKestrel(kestrel => kestrel.ListenLocalhost(Options.Address.Port, UseHttp2));
        }
        else
        {
            _ = builder.Services.RemoveAll<IConnectionListenerFactory>().AddSingleton(ListenerFactory);
            _ = builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, Options.Address.Port, UseHttp2));
        }

        _ = builder.Services.AddSingleton(Raft.PeerServer).AddSingleton(Faults);
        _ = builder.Services.AddGrpc(grpc =>
        {
            grpc.MaxReceiveMessageSize = null;
            grpc.Interceptors.Add<FaultInterceptor>();
        });
        var app = builder.Build();
        _ = app.Use((context, next) =>
        {
            if (CertificateNodeId is { } callerId)
            {
                context.Features.Set(new AuthenticatedNode(callerId));
            }

            return next(context);
        });
        _ = app.MapGrpcService<PeerServer>();
        await app.StartAsync();
        return app;
    }
}
