using System.Net;
using Grpc.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Vectron.PlacementDriver.Benchmarks.Fleets;
using Vectron.PlacementDriver.Benchmarks.References;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Benchmarks.Sweeps;

/// <summary>
/// Fake workers that send heartbeats only between measurements. Each listens on loopback, and finds no vectors.
/// </summary>
internal sealed class SweepFleet : IAsyncDisposable
{
    public const int ZoneCount = 3;

    private readonly List<Member> members = [];
    private readonly CallInvoker node;
    private readonly WebApplication listener;
    private readonly int[] ports;
    private ulong appliedIndex;

    /// <summary>Creates a fleet with room for that many workers.</summary>
    public SweepFleet(CallInvoker node, int capacity)
    {
        this.node = node;

        // The first port is for the workers that rows register and remove.
        ports = [.. Enumerable.Range(0, capacity + 1).Select(_ => FreePorts.Take())];
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => Array.ForEach(
            ports, port => kestrel.Listen(IPAddress.Loopback, port, each => each.Protocols = HttpProtocols.Http2)));
        builder.Services.AddGrpc();
        listener = builder.Build();
        listener.MapGrpcService<SearchWorker>();
    }

    /// <summary>The shards that worker 1 was last told to run.</summary>
    public IReadOnlyList<AssignedShard> ShardsOfFirstWorker => members[0].Shards;

    /// <summary>Starts to listen.</summary>
    public Task StartAsync(CancellationToken cancellationToken) => listener.StartAsync(cancellationToken);

    /// <summary>Registers workers, which get the next ids.</summary>
    public async Task AddAsync(int count, CancellationToken cancellationToken)
    {
        var client = new PlacementService.PlacementServiceClient(node);
        for (var i = 0; i < count; i++)
        {
            var member = new Member((ulong)members.Count + 1);
            members.Add(member);
            await client.RegisterWorkerAsync(CreateRegistration(member.Id), cancellationToken: cancellationToken);
            await SendHeartbeatAsync(member, cancellationToken);
        }
    }

    /// <summary>Creates the registration of a worker of the fleet; for any other id, that of a new worker.</summary>
    public RegisterWorkerRequest CreateRegistration(ulong workerId)
    {
        var member = members.Find(each => each.Id == workerId);
        return new RegisterWorkerRequest
        {
            GrpcAddress = $"127.0.0.1:{ports[member?.Id ?? 0]}",
            RaftAddress = (member ?? new Member(0)).RaftAddress,
            Zone = $"zone-{workerId % ZoneCount}",
            Capabilities = { "write", "full_snapshots" },
        };
    }

    /// <summary>Creates the heartbeat of worker 1.</summary>
    public HeartbeatRequest CreateHeartbeat() => CreateHeartbeat(members[0]);

    /// <summary>Sends all heartbeats. With writes, they report that every shard has applied more entries.</summary>
    public Task SendHeartbeatsAsync(bool hasWrites, CancellationToken cancellationToken)
    {
        appliedIndex += hasWrites ? 100UL : 0;
        return Parallel.ForEachAsync(members, cancellationToken, SendHeartbeatAsync);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => listener.DisposeAsync();

    private async ValueTask SendHeartbeatAsync(Member member, CancellationToken cancellationToken) =>
        member.Shards = await node.AsyncUnaryCall(
            member.Heartbeat, host: null, new(cancellationToken: cancellationToken), CreateHeartbeat(member));

    // A shard's first replica leads it.
    private HeartbeatRequest CreateHeartbeat(Member member)
    {
        var request = new HeartbeatRequest { WorkerId = $"{member.Id}", ActiveShards = member.Shards.Count };
        foreach (var (id, epoch, replicas) in member.Shards)
        {
            request.RunningShards.Add(id);
            request.ShardLeaderInfo.Add(new ShardLeaderInfo { ShardId = id, LeaderId = replicas[0] });
            request.ShardProgress.Add(
                new ShardProgressInfo { ShardId = id, ShardEpoch = epoch, AppliedIndex = appliedIndex });
            if (replicas[0] == member.Id)
            {
                request.ShardMembership.Add(
                    new ShardMembershipInfo { ShardId = id, ConfigChangeId = epoch, NodeIds = { replicas } });
            }
        }

        return request;
    }

    private sealed class Member(ulong id)
    {
        public ulong Id => id;

        public string RaftAddress { get; } = $"127.0.0.1:{FreePorts.Take()}";

        public IReadOnlyList<AssignedShard> Shards { get; set; } = [];

        public Method<HeartbeatRequest, IReadOnlyList<AssignedShard>> Heartbeat { get; } =
            AssignmentReader.CreateHeartbeatMethod();
    }
}
