using System.Globalization;
using System.Net.Sockets;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.Testing.Faults;
using Vectron.PlacementDriver.Testing.History;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>
/// Runs clients against every node and records their requests and responses. The clients create, delete, look up and
/// list collections. They also ask for routes, register workers and send heartbeats. To keep the linearizability check
/// fast, they use only a few collection names with a common prefix (a family), and switch to a new family after a fixed
/// number of calls. The VECTRON_CLIENTS environment variable adds more clients. These are divided into groups, and each
/// group has its own families, again to keep the check fast.
/// </summary>
internal sealed class HistoryClients : IAsyncDisposable
{
    private const int ClientsPerNodeAndGroup = 4;
    private const int CallsPerFamily = 120;
    private const int CallsPerWorker = 100;

    /// <summary>In the history, the key of each setting starts with this prefix.</summary>
    public const string SettingPrefix = "setting ";

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(1.5);
    private static readonly int PauseMs = RunSettings.GetInt32("VECTRON_PAUSE_MS", 0);
    private static readonly string[] NameSuffixes = ["a", "b", "c", "d"];

    // The values that the clients write to these settings do not affect anything else.
    private static readonly string[] SettingNames = ["idempotency_kept_keys", "max_shards", "max_workers"];

    private readonly string runId;
    private readonly CancellationTokenSource stopping = new();
    private readonly List<Task> clients = [];
    private readonly int[] callCountByGroup;
    private int answeredCount;
    private int lastKeyNumber;
    private long lastWriteTimestamp;

    /// <summary>Starts the clients.</summary>
    /// <param name="cluster">The cluster to call.</param>
    /// <param name="runId">A prefix that makes this run's names unique.</param>
    /// <param name="seed">Determines the clients' calls.</param>
    public HistoryClients(FaultTestCluster cluster, string runId, int seed)
    {
        this.runId = runId;
        var clientsPerGroup = cluster.Nodes.Length * ClientsPerNodeAndGroup;
        callCountByGroup = new int[1 + (RunSettings.GetInt32("VECTRON_CLIENTS", 0) / ClientsPerNodeAndGroup)];
        for (var clientId = 0; clientId < callCountByGroup.Length * clientsPerGroup; clientId++)
        {
            var (id, node, random) = (clientId, cluster.Nodes[clientId % cluster.Nodes.Length].Process, new Random((seed * 1000) + clientId));
            clients.Add(Task.Run(() => RunClientAsync(id, id / clientsPerGroup, node, random)));
        }
    }

    /// <summary>All calls except heartbeats.</summary>
    public HistoryRecorder History { get; } = new();

    /// <summary>The heartbeats, whose responses contain the assignments epoch.</summary>
    public HistoryRecorder HeartbeatHistory { get; } = new();

    /// <summary>The number of answered calls.</summary>
    public int AnsweredCount => Volatile.Read(ref answeredCount);

    /// <summary>When the newest write was acknowledged, in ticks of <see cref="System.Diagnostics.Stopwatch"/>.</summary>
    public long LastWriteTimestamp => Volatile.Read(ref lastWriteTimestamp);

    /// <summary>
    /// Whether nodes are recovering from a fault. Each client then waits VECTRON_PAUSE_MS between calls, so that the
    /// nodes start faster.
    /// </summary>
    public bool IsHealing { get; set; }

    /// <summary>Whether half of the calls have a deadline of 1 to 300 ms.</summary>
    public bool UsesShortDeadlines { get; set; }

    public async Task StopAsync()
    {
        await stopping.CancelAsync();
        await Task.WhenAll(clients);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        stopping.Dispose();
    }

    /// <summary>Maps a write's outcome in the log to the response that a client would get.</summary>
    public static (Outcome Outcome, string? Answer) MapOutcomeToResponse(string idempotencyKey, CommandOutcome outcome) => (idempotencyKey.Split('/')[0], outcome.Reason) switch
    {
        ("create", null) => (Outcome.Ok, "created"),
        ("create", RejectionReason.AlreadyExists) => (Outcome.Ok, "exists"),
        ("delete", null) => (Outcome.Ok, "deleted"),
        ("delete", RejectionReason.NotFound) => (Outcome.Ok, "absent"),
        ("register", null) => (Outcome.Ok, outcome.Id.ToString(CultureInfo.InvariantCulture)),
        ("write", null) => (Outcome.Ok, "written"),
        ("beat", null) => (Outcome.Ok, null), // The epoch in the response comes from the state, not from the outcome.
        _ => (Outcome.Failed, null),
    };

    private async Task RunClientAsync(int clientId, int group, DriverProcess process, Random random)
    {
        var node = process.Client;
        while (!stopping.IsCancellationRequested)
        {
            await Task.Delay(IsHealing ? PauseMs : 0, CancellationToken.None);
            var callNumber = Interlocked.Increment(ref callCountByGroup[group]);
            var family = $"{runId}-{group}-{callNumber / CallsPerFamily}";
            var name = $"{family}-{NameSuffixes[random.Next(NameSuffixes.Length)]}";
            var workerAddress = $"127.0.{group}.1:{20_000 + (callNumber / CallsPerWorker % 10_000)}";

            // If a worker returned to an earlier gRPC address, the nodes would log an error about two workers.
            var grpcAddress = $"127.0.0.1:{30_000 + (callNumber % 30_000)}";
            try
            {
                await (random.Next(22) switch
                {
                    < 5 => CreateCollectionAsync(node, clientId, family, name),
                    < 8 => DeleteCollectionAsync(node, clientId, family, name),
                    < 11 => LookUpCollectionAsync(node, clientId, family, name),
                    < 13 => RouteAsync(node, clientId, family, name),
                    < 16 => ListCollectionsAsync(node, clientId, family),
                    < 17 => RegisterWorkerAsync(node, clientId, workerAddress, grpcAddress),
                    < 18 => LookUpWorkerAsync(node, clientId, workerAddress),
                    < 20 => SendHeartbeatAsync(node, clientId),
                    < 21 => random.Next(2) == 0 ? RegisterRerankerAsync(node, clientId, workerAddress) : LookUpRerankerAsync(node, clientId, workerAddress),
                    _ => random.Next(2) == 0
                        ? WriteSettingAsync(process, clientId, SettingNames[random.Next(SettingNames.Length)], random.Next(100_000, 200_000))
                        : ReadSettingAsync(process, clientId, SettingNames[random.Next(SettingNames.Length)]),
                });
            }
            catch (RpcException)
            {
                // Pause before a retry, so that the client does not spin while its node is down.
                using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(15));
                await timer.WaitForNextTickAsync();
            }
        }
    }

    private CallOptions DefaultCallOptions => new(deadline: DateTime.UtcNow + ChooseTimeout());

    private TimeSpan ChooseTimeout()
    {
        if (!UsesShortDeadlines || Random.Shared.Next(2) == 0)
        {
            return CallTimeout;
        }

        // Most calls take a few milliseconds, so the shortest timeouts are the most frequent.
        return TimeSpan.FromMilliseconds(Math.Pow(300, Random.Shared.NextDouble()));
    }

    private Task CreateCollectionAsync(PlacementService.PlacementServiceClient node, int clientId, string family, string name) => RecordWriteAsync(
        History, clientId, family, "create", name,
        async options =>
        {
            _ = await node.CreateCollectionAsync(new CreateCollectionRequest { Name = name, Dimension = 4 }, options);
            return "created";
        },
        StatusCode.AlreadyExists, "exists");

    private Task DeleteCollectionAsync(PlacementService.PlacementServiceClient node, int clientId, string family, string name) => RecordWriteAsync(
        History, clientId, family, "delete", name,
        async options =>
        {
            _ = await node.DeleteCollectionAsync(new DeleteCollectionRequest { Name = name }, options);
            return "deleted";
        },
        StatusCode.NotFound, "absent");

    private Task LookUpCollectionAsync(PlacementService.PlacementServiceClient node, int clientId, string family, string name) => RecordReadAsync(
        History.Begin(clientId, family, "get", name),
        async () =>
        {
            _ = await node.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = name }, DefaultCallOptions).RejectStaleAsync();
            return "present";
        },
        StatusCode.NotFound, "absent");

    private Task RouteAsync(PlacementService.PlacementServiceClient node, int clientId, string family, string name) => RecordReadAsync(
        History.Begin(clientId, family, "get", name),
        async () =>
        {
            _ = await node.GetWorkerAsync(new GetWorkerRequest { Collection = name, VectorId = name }, DefaultCallOptions).RejectStaleAsync();
            return "present";
        },
        StatusCode.NotFound, "absent");

    private Task ListCollectionsAsync(PlacementService.PlacementServiceClient node, int clientId, string family) => RecordReadAsync(
        History.Begin(clientId, family, "list", string.Empty),
        async () =>
        {
            var response = await node.ListCollectionsAsync(new ListCollectionsRequest(), DefaultCallOptions).RejectStaleAsync();
            return string.Join(',', response.Collections.Where(name => name.StartsWith(family + "-", StringComparison.Ordinal)).Order(StringComparer.Ordinal));
        });

    private Task RegisterWorkerAsync(PlacementService.PlacementServiceClient node, int clientId, string raftAddress, string grpcAddress) => RecordWriteAsync(
        History, clientId, raftAddress, "register", grpcAddress,
        async options => (await node.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = grpcAddress, RaftAddress = raftAddress }, options)).WorkerId);

    private Task LookUpWorkerAsync(PlacementService.PlacementServiceClient node, int clientId, string raftAddress) => RecordReadAsync(
        History.Begin(clientId, raftAddress, "show", string.Empty),
        async () =>
        {
            var response = await node.ListWorkersAsync(new ListWorkersRequest(), DefaultCallOptions);
            return response.Workers.FirstOrDefault(worker => worker.RaftAddress == raftAddress) is { } worker
                ? $"{worker.WorkerId} {worker.GrpcAddress} joining" // This worker never sends a heartbeat.
                : "absent";
        });

    // Rerankers are checked with the same model as workers. They have only one address, so "-" stands for the second.
    private Task RegisterRerankerAsync(PlacementService.PlacementServiceClient node, int clientId, string grpcAddress) => RecordWriteAsync(
        History, clientId, $"reranker {grpcAddress}", "register", "-",
        async options => (await node.RegisterRerankerAsync(new RegisterRerankerRequest { GrpcAddress = grpcAddress }, options)).RerankerId);

    private Task LookUpRerankerAsync(PlacementService.PlacementServiceClient node, int clientId, string grpcAddress) => RecordReadAsync(
        History.Begin(clientId, $"reranker {grpcAddress}", "show", string.Empty),
        async () =>
        {
            var response = await node.ListRerankersAsync(new ListRerankersRequest(), DefaultCallOptions);
            return response.Rerankers.FirstOrDefault(reranker => reranker.GrpcAddress == grpcAddress) is { } reranker ? $"{reranker.RerankerId} - joining" : "absent";
        });

    private Task WriteSettingAsync(DriverProcess process, int clientId, string setting, long value) => RecordWriteAsync(
        History, clientId, $"{SettingPrefix}{setting}", "write", value.ToString(CultureInfo.InvariantCulture),
        async options =>
        {
            _ = await process.ClusterClient.UpdateSettingsAsync(new UpdateSettingsRequest { Values = { [setting] = value }, By = "nemesis" }, options);
            return "written";
        });

    private Task ReadSettingAsync(DriverProcess process, int clientId, string setting) => RecordReadAsync(
        History.Begin(clientId, $"{SettingPrefix}{setting}", "read", string.Empty),
        async () => (await process.ClusterClient.GetSettingsAsync(new GetSettingsRequest(), DefaultCallOptions))
            .Settings.Single(entry => entry.Name == setting).Value.ToString(CultureInfo.InvariantCulture));

    // The first worker holds all shards. Its heartbeats report no running shards, which lets deletions complete.
    private Task SendHeartbeatAsync(PlacementService.PlacementServiceClient node, int clientId) => RecordWriteAsync(
        HeartbeatHistory, clientId, "epoch", "beat", string.Empty,
        async options =>
        {
            var response = await node.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1" }, options);
            response.Ok.Should().BeTrue("the first worker was registered before anything else");
            return response.AssignmentsEpoch.ToString(CultureInfo.InvariantCulture);
        });

    // The idempotency key identifies the write in the log. The key starts with the kind of write.
    private async Task RecordWriteAsync(
        HistoryRecorder recorder, int clientId, string historyKey, string callName, string argument, Func<CallOptions, Task<string>> send,
        StatusCode? expectedError = null, string expectedErrorResponse = "")
    {
        var idempotencyKey = string.Create(CultureInfo.InvariantCulture, $"{callName}/{runId}/{Interlocked.Increment(ref lastKeyNumber)}");
        var call = recorder.Begin(clientId, historyKey, callName, argument, idempotencyKey);
        try
        {
            call.RecordSuccess(await send(DefaultCallOptions.WithHeaders(new Metadata { { "idempotency-key", idempotencyKey } })));
            CountAnsweredCall();
            Volatile.Write(ref lastWriteTimestamp, System.Diagnostics.Stopwatch.GetTimestamp());
        }
        catch (RpcException error) when (error.StatusCode == expectedError)
        {
            call.RecordSuccess(expectedErrorResponse);
            CountAnsweredCall();
        }
        catch (RpcException error)
        {
            if (IsKnownNotWritten(error))
            {
                call.RecordFailure();
            }

            throw;
        }
    }

    private async Task RecordReadAsync(RecordedCall call, Func<Task<string>> send, StatusCode? expectedError = null, string expectedErrorResponse = "")
    {
        try
        {
            call.RecordSuccess(await send());
            CountAnsweredCall();
        }
        catch (RpcException error) when (error.StatusCode == expectedError)
        {
            call.RecordSuccess(expectedErrorResponse);
            CountAnsweredCall();
        }
        catch (RpcException)
        {
            call.RecordFailure();
            throw;
        }
    }

    private void CountAnsweredCall() => Interlocked.Increment(ref answeredCount);

    // docs/clients/api.md promises that an error from a node means that nothing was written, unless the error
    // reports an unknown outcome. The history check verifies that promise. A call that was never sent also wrote
    // nothing.
    private static bool IsKnownNotWritten(RpcException error) =>
        (error.StatusCode != StatusCode.DeadlineExceeded
            && error.Trailers.GetValue("vectron-role") is not null
            && error.Trailers.GetValue("vectron-outcome") is null)
        || error.Status.DebugException is SocketException { SocketErrorCode: SocketError.ConnectionRefused or SocketError.HostUnreachable }
        || error.Status.DebugException is HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError };
}
