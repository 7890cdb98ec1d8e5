using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>A server for an initialized single-node cluster, with a fake clock that tests advance.</summary>
public abstract class ServiceFixture : IAsyncLifetime
{
    private protected static readonly DateTimeOffset StartTime = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    private protected FakeTimeProvider Time { get; } = new(StartTime);

    private protected InMemoryReplicationHost Replication { get; private set; } = null!;

    private protected RunningServer Server { get; private set; } = null!;

    private protected PlacementService.PlacementServiceClient Client => Server.Placement;

    public async Task InitializeAsync()
    {
        Replication = new InMemoryReplicationHost(Time);
        Server = await RunningServer.StartAsync(
            Replication, Time, mapPeerEndpoints: null, options => options, services => services.PostConfigure<HealthCheckPublisherOptions>(DisablePeriodicChecks));
        await Eventually.TrueAsync(() => Replication.Current.Peers.Count == 1);

        // The worker health monitor reads the cluster's state once at startup. Wait for that read, so that tests count
        // only their own reads.
        await Eventually.TrueAsync(() => Replication.CompletedReads > 0);
    }

    public async Task DisposeAsync()
    {
        Replication.Resume();
        await Server.DisposeAsync();
    }

    /// <summary>Asserts that a call fails, and returns its status.</summary>
    private protected static async Task<Status> GetFailureStatusAsync<T>(AsyncUnaryCall<T> call)
    {
        var failure = await FluentActions.Awaiting(() => call.ResponseAsync).Should().ThrowAsync<RpcException>();
        return failure.Which.Status;
    }

    /// <summary>Registers workers 1 to <paramref name="count"/> and sends one heartbeat from each.</summary>
    private protected async Task AddWorkersAsync(int count)
    {
        for (var i = 1; i <= count; i++)
        {
            var registration = await Client.RegisterWorkerAsync(new RegisterWorkerRequest
            {
                GrpcAddress = $"worker-{i}:9090",
                RaftAddress = $"worker-{i}:9191",
            });
            await Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = registration.WorkerId });
        }
    }

    /// <summary>Sends a heartbeat in which the worker reports that it leads all its shards.</summary>
    private protected async Task ReportLeadershipAsync(ulong workerId)
    {
        var heartbeat = new HeartbeatRequest { WorkerId = $"{workerId}" };
        foreach (var shard in Replication.Current.Workers[workerId].Shards)
        {
            heartbeat.RunningShards.Add(shard);
            heartbeat.ShardLeaderInfo.Add(new ShardLeaderInfo { ShardId = shard, LeaderId = workerId });
        }

        (await Client.HeartbeatAsync(heartbeat)).Ok.Should().BeTrue();
    }

    // Some tests count the pending reads, so the periodic health check must not add reads of its own.
    private static void DisablePeriodicChecks(HealthCheckPublisherOptions options) =>
        (options.Delay, options.Period) = (TimeSpan.FromDays(1), TimeSpan.FromDays(1));
}
