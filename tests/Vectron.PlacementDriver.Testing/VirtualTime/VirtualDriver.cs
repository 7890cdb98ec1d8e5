using System.IO.Compression;
using System.Security.Cryptography;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Restoring;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Rpc;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Server.Settings;
using ImportService = Vectron.PlacementDriver.Server.Rpc.Cluster.ImportService;
using Service = Vectron.PlacementDriver.Server.Rpc.PlacementService;

namespace Vectron.PlacementDriver.Testing.VirtualTime;

/// <summary>
/// Runs the driver on one thread, with a clock that the caller controls. It uses the real state machine, leader tasks
/// and gRPC service, but no Raft. A leader change is simulated as an outage, after which a fresh node starts a new term
/// with only the replicated state.
/// </summary>
public sealed class VirtualDriver : IDisposable
{
    private readonly TimeProvider time;
    private readonly int featureLevel;
    private readonly InMemoryReplicationHost replication;
    private ServiceProvider node;
    private PlacementSnapshot? backup;
    private bool isServing = true;

    /// <summary>Creates a driver with a newly initialized cluster.</summary>
    /// <param name="time">The clock.</param>
    /// <param name="settings">The cluster's settings.</param>
    /// <param name="applied">Called after each applied command, with the states before and after it.</param>
    /// <param name="featureLevel">The cluster's feature level.</param>
    public VirtualDriver(
        TimeProvider time, ClusterSettings settings, Action<PlacementSnapshot, PlacementSnapshot>? applied = null,
        int featureLevel = FeatureLevels.Newest)
    {
        this.time = time;
        this.featureLevel = featureLevel;
        replication = new InMemoryReplicationHost(time, featureLevel: featureLevel);
        replication.Applied += applied;
        replication.Apply(new InitializeCluster(new ClusterIdentity(1, new string('5', 32)), settings));
        node = StartNode();
    }

    /// <summary>The current state.</summary>
    public PlacementSnapshot Current => replication.Current;

    /// <summary>Applies a command directly, bypassing the gRPC service.</summary>
    public CommandOutcome Apply(Command command) => replication.Apply(command);

    /// <summary>Calls the RPC that matches the request's type.</summary>
    public (IMessage? Response, StatusCode Status, string Detail) Call(IMessage request)
    {
        if (!isServing)
        {
            return (null, StatusCode.Unavailable, "no leader");
        }

        try
        {
            return (Dispatch(request), StatusCode.OK, "");
        }
        catch (RpcException refusal)
        {
            return (null, refusal.StatusCode, refusal.Status.Detail);
        }
    }

    /// <summary>Runs each scheduled task once and applies its command. Call this four times per second.</summary>
    public void Tick()
    {
        if (!isServing)
        {
            return;
        }

        foreach (var task in node.GetServices<IScheduledTask>())
        {
            if (task.Next() is { } command)
            {
                replication.Apply(command);
            }
        }
    }

    /// <summary>Simulates the loss of the leader. All calls fail until <see cref="Elect"/> is called.</summary>
    public void LoseLeader() => isServing = false;

    /// <summary>Simulates the election of another node in a new term.</summary>
    public void Elect()
    {
        replication.Become(status => status with { Term = status.Term + 1 });
        node.Dispose();
        node = StartNode();
        isServing = true;
    }

    /// <summary>Takes a backup of the state.</summary>
    public void Backup() => backup = replication.Current;

    /// <summary>Replaces the state with the last backup, without declaring a restore.</summary>
    public void PutBack()
    {
        replication.Restore(LastBackup);
        Elect();
    }

    /// <summary>
    /// Restores the last backup into a cluster with a new identity, using the same commands and format as a real
    /// restore.
    /// </summary>
    public void Restore()
    {
        replication.Restore(PlacementSnapshot.Empty with { AppliedIndex = Current.AppliedIndex, FeatureLevel = Current.FeatureLevel });
        RequireAccepted(replication.Apply(new InitializeCluster(new ClusterIdentity(2, new string('6', 32)), ClusterSettings.Default)));
        var restoreId = RequireAccepted(replication.Apply(new BeginRestore("")));
        var parts = Compress(LastBackup).Chunk(RestoreRule.MaxPartBytes / 8).ToArray();
        for (var number = 0; number < parts.Length; number++)
        {
            RequireAccepted(replication.Apply(new AddRestorePart(restoreId, number, [.. parts[number]])));
        }

        var sha256 = Convert.ToHexStringLower(SHA256.HashData([.. parts.SelectMany(part => part)]));
        RequireAccepted(replication.Apply(new FinishRestore(restoreId, parts.Length, sha256)));
        Elect();
    }

    /// <inheritdoc/>
    public void Dispose() => node.Dispose();

    private PlacementSnapshot LastBackup => backup ?? throw new InvalidOperationException("there is no backup");

    private static ulong RequireAccepted(CommandOutcome outcome) =>
        outcome.IsAccepted ? outcome.Id : throw new InvalidOperationException(outcome.Message);

    private static byte[] Compress(PlacementSnapshot state)
    {
        using var compressed = new MemoryStream();
        using (var gzip = new GZipStream(compressed, CompressionLevel.Optimal, leaveOpen: true))
        {
            SnapshotCodec.Write(state, gzip);
        }

        return compressed.ToArray();
    }

    private ServiceProvider StartNode()
    {
        var options = new PlacementDriverOptions
        {
            GrpcListen = new HostPort("127.0.0.1", 1),
            RaftListen = new HostPort("127.0.0.1", 2),
            HttpListen = null,
            GrpcAdvertised = new HostPort("node-1.test", 6001),
            RaftAdvertised = new HostPort("node-1.test", 7001),
            NodeId = replication.Status.NodeId,
            ClusterId = 1,
            InitialMembers = [new Member(replication.Status.NodeId, new HostPort("node-1.test", 7001))],
            DataDirectory = "unused",
            MaxFeatureLevel = featureLevel,
        };
        return new ServiceCollection()
            .AddSingleton(options)
            .AddSingleton<IReplicationHost>(replication)
            .AddSingleton(time)
            .AddSingleton(new NodeIncarnation(new string('a', 32)))
            .AddSingleton<ILoggerFactory>(NullLoggerFactory.Instance)
            .AddSingleton(typeof(ILogger<>), typeof(NullLogger<>))
            .AddMetrics()
            .AddPlacementRpc()
            .AddScheduling()
            .BuildServiceProvider();
    }

    private IMessage Dispatch(IMessage request)
    {
        var service = node.GetRequiredService<Service>();
        var call = new InProcessCall(request.Descriptor.Name);
        return request switch
        {
            HeartbeatRequest heartbeat => CompletedResult(service.Heartbeat(heartbeat, call)),
            RegisterWorkerRequest register => CompletedResult(service.RegisterWorker(register, call)),
            ListWorkersRequest list => CompletedResult(service.ListWorkers(list, call)),
            DrainWorkerRequest drain => CompletedResult(service.DrainWorker(drain, call)),
            RemoveWorkerRequest remove => CompletedResult(service.RemoveWorker(remove, call)),
            RebalanceRequest rebalance => CompletedResult(service.Rebalance(rebalance, call)),
            CreateCollectionRequest create => CompletedResult(service.CreateCollection(create, call)),
            DeleteCollectionRequest delete => CompletedResult(service.DeleteCollection(delete, call)),
            GetCollectionStatusRequest status => CompletedResult(service.GetCollectionStatus(status, call)),
            GetWorkerRequest worker => CompletedResult(service.GetWorker(worker, call)),
            ListCollectionsRequest names => CompletedResult(service.ListCollections(names, call)),
            ListWorkersForCollectionRequest holders => CompletedResult(service.ListWorkersForCollection(holders, call)),
            SetMaintenanceRequest maintenance => CompletedResult(ActivatorUtilities.CreateInstance<Server.Rpc.Workers.WorkerService>(node).SetMaintenance(maintenance, call)),
            ImportClusterRequest import => CompletedResult(new ImportService(node.GetRequiredService<ReplicationCalls>()).ImportCluster(import, call)),
            _ => throw new ArgumentException($"{request.Descriptor.Name} is not served here", nameof(request)),
        };
    }

    // The service only ever awaits the replica, which completes synchronously here.
    private static T CompletedResult<T>(Task<T> answer) => answer.IsCompleted
        ? answer.GetAwaiter().GetResult()
        : throw new InvalidOperationException("the service did not complete synchronously, which virtual time requires");
}
