using System.Globalization;
using System.IO.Compression;
using System.Security.Cryptography;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Rpc;
using Vectron.PlacementDriver.Server.Rpc.Cluster;
using Vectron.PlacementDriver.Server.Rpc.Collections;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using CollectionDescription = Vectron.PlacementDriver.Server.Rpc.Collections.CollectionDescription;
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
    private readonly TimeSpan? firstRoutesWait;
    private readonly InMemoryReplicationHost replication;
    private ServiceProvider nodeServices;
    private PlacementSnapshot? backup;
    private bool isServing = true;

    /// <summary>Creates a driver with a newly initialized cluster.</summary>
    /// <param name="time">The clock.</param>
    /// <param name="settings">The cluster's settings.</param>
    /// <param name="onApplied">Called after each applied command, with the states before and after it.</param>
    /// <param name="featureLevel">The cluster's feature level.</param>
    /// <param name="firstRoutesWait">The value of <c>-first-routes-wait</c>; null for the default.</param>
    public VirtualDriver(
        TimeProvider time, ClusterSettings settings, Action<PlacementSnapshot, PlacementSnapshot>? onApplied = null,
        int featureLevel = FeatureLevels.Newest, TimeSpan? firstRoutesWait = null)
    {
        this.time = time;
        this.featureLevel = featureLevel;
        this.firstRoutesWait = firstRoutesWait;
        replication = new InMemoryReplicationHost(time, featureLevel: featureLevel);
        replication.Applied += onApplied;
        replication.Apply(new InitializeCluster(new ClusterIdentity(1, new string('5', 32)), settings));
        nodeServices = StartNode();
    }

    /// <summary>The current state.</summary>
    public PlacementSnapshot Current => replication.Current;

    /// <summary>The state that a restore brings back.</summary>
    public PlacementSnapshot LastBackup => backup ?? throw new InvalidOperationException("there is no backup");

    /// <summary>Whether the driver has a leader, and so answers calls.</summary>
    public bool IsServing => isServing;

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
        catch (RpcException exception)
        {
            return (null, exception.StatusCode, exception.Status.Detail);
        }
    }

    /// <summary>Whether a node would let this request wait. <see cref="Call"/> answers as if the deadline were near.</summary>
    public bool WouldWait(IMessage request) => isServing
        && request is GetCollectionStatusRequest { Name: var name }
        && nodeServices.GetRequiredService<NewCollections>().FindHold(Current, name) != RouteHold.None;

    /// <summary>Runs each scheduled task once and applies its command. Call this four times per second.</summary>
    public void Tick()
    {
        if (!isServing)
        {
            return;
        }

        foreach (var task in nodeServices.GetServices<IScheduledTask>())
        {
            if (task.GetNextCommand() is { } command)
            {
                replication.Apply(command);
            }
        }
    }

    /// <summary>Simulates the loss of the leader. All calls fail until <see cref="ElectNewLeader"/> is called.</summary>
    public void LoseLeader() => isServing = false;

    /// <summary>Simulates the election of another node in a new term.</summary>
    public void ElectNewLeader()
    {
        replication.UpdateStatus(status => status with { Term = status.Term + 1 });
        nodeServices.Dispose();
        nodeServices = StartNode();
        isServing = true;
    }

    /// <summary>Takes a backup of the state.</summary>
    public void TakeBackup() => backup = replication.Current;

    /// <summary>
    /// Replaces the state with the last backup, without the driver knowing that it was restored. The replaced state
    /// becomes the last backup.
    /// </summary>
    public void RestoreSilently()
    {
        var older = LastBackup;
        TakeBackup();
        replication.Restore(older);
        ElectNewLeader();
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
        for (var partIndex = 0; partIndex < parts.Length; partIndex++)
        {
            RequireAccepted(replication.Apply(new AddRestorePart(restoreId, partIndex, [.. parts[partIndex]])));
        }

        var sha256 = Convert.ToHexStringLower(SHA256.HashData([.. parts.SelectMany(part => part)]));
        RequireAccepted(replication.Apply(new FinishRestore(restoreId, parts.Length, sha256)));
        ElectNewLeader();
    }

    /// <inheritdoc/>
    public void Dispose() => nodeServices.Dispose();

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
        var services = new ServiceCollection()
            .AddSingleton(options with { FirstRoutesWait = firstRoutesWait ?? options.FirstRoutesWait })
            .AddSingleton<IReplicationHost>(replication)
            .AddSingleton(time)
            .AddSingleton(new NodeIncarnation(new string('a', 32)))
            .AddSingleton<ILoggerFactory>(NullLoggerFactory.Instance)
            .AddSingleton(typeof(ILogger<>), typeof(NullLogger<>))
            .AddSingleton<CallGate>()
            .AddSingleton<ClientCertificateTracker>()
            .AddSingleton<ClientRefusalTracker>()
            .AddSingleton<MemberMonitor>()
            .AddMetrics()
            .AddPlacementRpc()
            .AddScheduling()
            .BuildServiceProvider();
        _ = services.GetRequiredService<NewCollections>();
        return services;
    }

    private IMessage Dispatch(IMessage request)
    {
        var service = nodeServices.GetRequiredService<Service>();
        var context = new InProcessCallContext(request.Descriptor.Name);
        IMessage response = request switch
        {
            HeartbeatRequest heartbeat => Parse(GetCompletedResult(service.Heartbeat(heartbeat, context))),
            RegisterWorkerRequest register => GetCompletedResult(service.RegisterWorker(register, context)),
            ListWorkersRequest list => GetCompletedResult(service.ListWorkers(list, context)),
            DrainWorkerRequest drain => GetCompletedResult(service.DrainWorker(drain, context)),
            RemoveWorkerRequest remove => GetCompletedResult(service.RemoveWorker(remove, context)),
            RebalanceRequest rebalance => GetCompletedResult(service.Rebalance(rebalance, context)),
            CreateCollectionRequest create => GetCompletedResult(service.CreateCollection(create, context)),
            DeleteCollectionRequest delete => GetCompletedResult(service.DeleteCollection(delete, context)),
            GetCollectionStatusRequest status => GetCompletedResult(service.GetCollectionStatus(status, context)),
            GetWorkerRequest worker => GetCompletedResult(service.GetWorker(worker, context)),
            ListCollectionsRequest names => GetCompletedResult(service.ListCollections(names, context)),
            ListWorkersForCollectionRequest holders => GetCompletedResult(service.ListWorkersForCollection(holders, context)),
            SetMaintenanceRequest maintenance =>
                GetCompletedResult(CreateWorkerService().SetMaintenance(maintenance, context)),
            UndrainWorkerRequest undrain => GetCompletedResult(CreateWorkerService().UndrainWorker(undrain, context)),
            DecommissionWorkersRequest ids =>
                GetCompletedResult(CreateWorkerService().DecommissionWorkers(ids, context)),
            DeclareDiskLostRequest loss => GetCompletedResult(CreateWorkerService().DeclareDiskLost(loss, context)),
            DescribeCopiesRequest copies => GetCompletedResult(CreateWorkerService().DescribeCopies(copies, context)),
            RecordScrubRequest scrub => GetCompletedResult(CreateWorkerService().RecordScrub(scrub, context)),
            ConfirmCopiesRequest confirm => GetCompletedResult(CreateWorkerService().ConfirmCopies(confirm, context)),
            RepairCopiesRequest repair => GetCompletedResult(CreateWorkerService().RepairCopies(repair, context)),
            SetWorkerPoolRequest pool => GetCompletedResult(
                ActivatorUtilities.CreateInstance<Server.Rpc.Workers.PoolService>(nodeServices)
                    .SetWorkerPool(pool, context)),
            SetPlacementRequest rules => GetCompletedResult(CreateCollectionService().SetPlacement(rules, context)),
            SplitCollectionRequest split =>
                GetCompletedResult(CreateCollectionService().SplitCollection(split, context)),

            // The service computes forecasts on another thread.
            CanStopRequest canStop => OperationsResponses.Of(
                StopForecaster.Forecast(Current, [.. canStop.WorkerIds.Select(id => ulong.Parse(id, CultureInfo.InvariantCulture))]), Current.Revision),
            ImportClusterRequest import =>
                GetCompletedResult(nodeServices.GetRequiredService<ImportService>().ImportCluster(import, context)),
            _ => throw new ArgumentException($"{request.Descriptor.Name} is not supported by the virtual driver", nameof(request)),
        };
        if (context.Status.StatusCode != StatusCode.OK)
        {
            throw new RpcException(context.Status);
        }

        return response is GetCollectionStatusResponse cached ? ParseAndVerify(cached) : response;
    }

    private Server.Rpc.Collections.CollectionService CreateCollectionService() =>
        ActivatorUtilities.CreateInstance<Server.Rpc.Collections.CollectionService>(nodeServices);

    private Server.Rpc.Workers.WorkerService CreateWorkerService() =>
        ActivatorUtilities.CreateInstance<Server.Rpc.Workers.WorkerService>(nodeServices);

    // The response comes from a cache, in serialized form. Every scenario checks that it is not outdated.
    private GetCollectionStatusResponse ParseAndVerify(GetCollectionStatusResponse response)
    {
        var cached = GetCollectionStatusResponse.Parser.ParseFrom(response.ToByteArray());
        var rebuilt = CollectionDescription.Of(Current, Current.Collections[cached.Name]);
        return cached.Equals(rebuilt) ? cached : throw new InvalidOperationException($"the cached status is {cached}, but the current one is {rebuilt}");
    }

    // The list in a server's response can be read only after it has been sent.
    private static HeartbeatResponse Parse(HeartbeatResponse response) =>
        HeartbeatResponse.Parser.ParseFrom(response.ToByteArray());

    // The service only ever awaits the replication host, which completes synchronously here.
    private static T GetCompletedResult<T>(Task<T> task) => task.IsCompleted
        ? task.GetAwaiter().GetResult()
        : throw new InvalidOperationException("the service did not complete synchronously, which virtual time requires");
}
