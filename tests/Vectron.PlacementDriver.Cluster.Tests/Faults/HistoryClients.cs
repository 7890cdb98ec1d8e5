using System.Globalization;
using System.Net.Sockets;
using Grpc.Core;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing.History;

namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>
/// Runs clients on every node and records their requests and answers. The clients create, delete, look up, route to and
/// list collections, register workers and send heartbeats. To keep the linearizability check fast, collection names
/// come in small families, and a new family starts after a fixed number of calls. The extra clients from
/// VECTRON_CLIENTS use their own families for the same reason.
/// </summary>
internal sealed class HistoryClients : IAsyncDisposable
{
    private const int ClientsPerNodeAndGroup = 4;
    private const int CallsPerFamily = 120;
    private const int CallsPerWorker = 100;

    /// <summary>The prefix of history keys for settings.</summary>
    public const string SettingPrefix = "setting ";

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(1.5);
    private static readonly int PauseMs = RunSettings.Number("VECTRON_PAUSE_MS", 0);
    private static readonly string[] Letters = ["a", "b", "c", "d"];

    // The values that the clients write to these settings do not affect anything else.
    private static readonly string[] Settings = ["idempotency_kept_keys", "max_shards", "max_workers"];

    private readonly string run;
    private readonly CancellationTokenSource stopping = new();
    private readonly List<Task> clients = [];
    private readonly int[] calls;
    private int answered;
    private int lastKey;
    private long lastWrite;

    /// <summary>Starts the clients.</summary>
    /// <param name="ground">The nodes.</param>
    /// <param name="run">A prefix that makes this run's names unique.</param>
    /// <param name="seed">Determines the clients' calls.</param>
    public HistoryClients(FaultGround ground, string run, int seed)
    {
        this.run = run;
        var perGroup = ground.Nodes.Length * ClientsPerNodeAndGroup;
        calls = new int[1 + (RunSettings.Number("VECTRON_CLIENTS", 0) / ClientsPerNodeAndGroup)];
        for (var client = 0; client < calls.Length * perGroup; client++)
        {
            var (id, node, random) = (client, ground.Nodes[client % ground.Nodes.Length].Process, new Random((seed * 1000) + client));
            clients.Add(Task.Run(() => RunAsync(id, id / perGroup, node, random)));
        }
    }

    /// <summary>All calls except heartbeats.</summary>
    public HistoryRecorder History { get; } = new();

    /// <summary>The heartbeats, whose answers contain the assignments epoch.</summary>
    public HistoryRecorder Epochs { get; } = new();

    /// <summary>The number of answered calls.</summary>
    public int Answered => Volatile.Read(ref answered);

    /// <summary>When the newest write was acknowledged, in ticks of <see cref="System.Diagnostics.Stopwatch"/>.</summary>
    public long LastWrite => Volatile.Read(ref lastWrite);

    /// <summary>
    /// Whether nodes are recovering from a fault. Each client then waits VECTRON_PAUSE_MS between calls, so that the
    /// nodes start faster.
    /// </summary>
    public bool IsHealing { get; set; }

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

    /// <summary>Maps the logged outcome of the write with this key to the answer that a client would get.</summary>
    public static (Outcome Outcome, string? Answer) AnswerOf(string key, CommandOutcome outcome) => (key.Split('/')[0], outcome.Reason) switch
    {
        ("create", null) => (Outcome.Ok, "created"),
        ("create", RejectionReason.AlreadyExists) => (Outcome.Ok, "exists"),
        ("delete", null) => (Outcome.Ok, "deleted"),
        ("delete", RejectionReason.NotFound) => (Outcome.Ok, "absent"),
        ("register", null) => (Outcome.Ok, outcome.Id.ToString(CultureInfo.InvariantCulture)),
        ("write", null) => (Outcome.Ok, "written"),
        ("beat", null) => (Outcome.Ok, null), // The epoch in the answer comes from the state, not from the outcome.
        _ => (Outcome.Failed, null),
    };

    private async Task RunAsync(int client, int group, DriverProcess process, Random random)
    {
        var node = process.Client;
        while (!stopping.IsCancellationRequested)
        {
            await Task.Delay(IsHealing ? PauseMs : 0, CancellationToken.None);
            var number = Interlocked.Increment(ref calls[group]);
            var family = $"{run}-{group}-{number / CallsPerFamily}";
            var name = $"{family}-{Letters[random.Next(Letters.Length)]}";
            var worker = $"127.0.{group}.1:{20_000 + (number / CallsPerWorker % 10_000)}";
            try
            {
                await (random.Next(22) switch
                {
                    < 5 => CreateAsync(node, client, family, name),
                    < 8 => DeleteAsync(node, client, family, name),
                    < 11 => LookUpAsync(node, client, family, name),
                    < 13 => RouteAsync(node, client, family, name),
                    < 16 => ListAsync(node, client, family),
                    < 17 => RegisterAsync(node, client, worker, $"127.0.0.1:{random.Next(30_000, 30_100)}"),
                    < 18 => ShowWorkerAsync(node, client, worker),
                    < 20 => SendHeartbeatAsync(node, client),
                    < 21 => random.Next(2) == 0 ? RegisterRerankerAsync(node, client, worker) : ShowRerankerAsync(node, client, worker),
                    _ => random.Next(2) == 0
                        ? SetAsync(process, client, Settings[random.Next(Settings.Length)], random.Next(100_000, 200_000))
                        : ReadSettingAsync(process, client, Settings[random.Next(Settings.Length)]),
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

    private static CallOptions Options => new(deadline: DateTime.UtcNow + CallTimeout);

    private Task CreateAsync(PlacementService.PlacementServiceClient node, int client, string family, string name) => WriteAsync(
        History, client, family, "create", name,
        async options =>
        {
            _ = await node.CreateCollectionAsync(new CreateCollectionRequest { Name = name, Dimension = 4 }, options);
            return "created";
        },
        StatusCode.AlreadyExists, "exists");

    private Task DeleteAsync(PlacementService.PlacementServiceClient node, int client, string family, string name) => WriteAsync(
        History, client, family, "delete", name,
        async options =>
        {
            _ = await node.DeleteCollectionAsync(new DeleteCollectionRequest { Name = name }, options);
            return "deleted";
        },
        StatusCode.NotFound, "absent");

    private Task LookUpAsync(PlacementService.PlacementServiceClient node, int client, string family, string name) => ReadAsync(
        History.Begin(client, family, "get", name),
        async () =>
        {
            _ = await node.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = name }, Options);
            return "present";
        },
        StatusCode.NotFound, "absent");

    private Task RouteAsync(PlacementService.PlacementServiceClient node, int client, string family, string name) => ReadAsync(
        History.Begin(client, family, "get", name),
        async () =>
        {
            _ = await node.GetWorkerAsync(new GetWorkerRequest { Collection = name, VectorId = name }, Options);
            return "present";
        },
        StatusCode.NotFound, "absent");

    private Task ListAsync(PlacementService.PlacementServiceClient node, int client, string family) => ReadAsync(
        History.Begin(client, family, "list", string.Empty),
        async () =>
        {
            var answer = await node.ListCollectionsAsync(new ListCollectionsRequest(), Options);
            return string.Join(',', answer.Collections.Where(name => name.StartsWith(family + "-", StringComparison.Ordinal)).Order(StringComparer.Ordinal));
        });

    private Task RegisterAsync(PlacementService.PlacementServiceClient node, int client, string raft, string grpc) => WriteAsync(
        History, client, raft, "register", grpc,
        async options => (await node.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = grpc, RaftAddress = raft }, options)).WorkerId);

    private Task ShowWorkerAsync(PlacementService.PlacementServiceClient node, int client, string raft) => ReadAsync(
        History.Begin(client, raft, "show", string.Empty),
        async () =>
        {
            var answer = await node.ListWorkersAsync(new ListWorkersRequest(), Options);
            return answer.Workers.FirstOrDefault(worker => worker.RaftAddress == raft) is { } worker
                ? $"{worker.WorkerId} {worker.GrpcAddress} joining" // This worker never sends a heartbeat.
                : "absent";
        });

    private Task RegisterRerankerAsync(PlacementService.PlacementServiceClient node, int client, string grpc) => WriteAsync(
        History, client, $"reranker {grpc}", "register", "-",
        async options => (await node.RegisterRerankerAsync(new RegisterRerankerRequest { GrpcAddress = grpc }, options)).RerankerId);

    private Task ShowRerankerAsync(PlacementService.PlacementServiceClient node, int client, string grpc) => ReadAsync(
        History.Begin(client, $"reranker {grpc}", "show", string.Empty),
        async () =>
        {
            var answer = await node.ListRerankersAsync(new ListRerankersRequest(), Options);
            return answer.Rerankers.FirstOrDefault(reranker => reranker.GrpcAddress == grpc) is { } reranker ? $"{reranker.RerankerId} - joining" : "absent";
        });

    private Task SetAsync(DriverProcess process, int client, string setting, long value) => WriteAsync(
        History, client, $"{SettingPrefix}{setting}", "write", value.ToString(CultureInfo.InvariantCulture),
        async options =>
        {
            _ = await process.Operator.UpdateSettingsAsync(new UpdateSettingsRequest { Values = { [setting] = value }, By = "nemesis" }, options);
            return "written";
        });

    private Task ReadSettingAsync(DriverProcess process, int client, string setting) => ReadAsync(
        History.Begin(client, $"{SettingPrefix}{setting}", "read", string.Empty),
        async () => (await process.Operator.GetSettingsAsync(new GetSettingsRequest(), Options))
            .Settings.Single(each => each.Name == setting).Value.ToString(CultureInfo.InvariantCulture));

    // The first worker holds all shards. Its heartbeats report no running shards, which lets deletions complete.
    private Task SendHeartbeatAsync(PlacementService.PlacementServiceClient node, int client) => WriteAsync(
        Epochs, client, "epoch", "beat", string.Empty,
        async options =>
        {
            var answer = await node.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1" }, options);
            answer.Ok.Should().BeTrue("the first worker was registered before anything else");
            return answer.AssignmentsEpoch.ToString(CultureInfo.InvariantCulture);
        });

    // The idempotency key identifies the write in the log. The key starts with the kind of write.
    private async Task WriteAsync(
        HistoryRecorder recorder, int client, string part, string callName, string argument, Func<CallOptions, Task<string>> send,
        StatusCode? refusal = null, string refusalAnswer = "")
    {
        var key = string.Create(CultureInfo.InvariantCulture, $"{callName}/{run}/{Interlocked.Increment(ref lastKey)}");
        var call = recorder.Begin(client, part, callName, argument, key);
        try
        {
            call.Ok(await send(Options.WithHeaders(new Metadata { { "idempotency-key", key } })));
            Count();
            Volatile.Write(ref lastWrite, System.Diagnostics.Stopwatch.GetTimestamp());
        }
        catch (RpcException error) when (error.StatusCode == refusal)
        {
            call.Ok(refusalAnswer);
            Count();
        }
        catch (RpcException error)
        {
            if (WroteNothing(error))
            {
                call.Failed();
            }

            throw;
        }
    }

    private async Task ReadAsync(RecordedCall call, Func<Task<string>> send, StatusCode? refusal = null, string refusalAnswer = "")
    {
        try
        {
            call.Ok(await send());
            Count();
        }
        catch (RpcException error) when (error.StatusCode == refusal)
        {
            call.Ok(refusalAnswer);
            Count();
        }
        catch (RpcException)
        {
            call.Failed();
            throw;
        }
    }

    private void Count() => Interlocked.Increment(ref answered);

    // docs/api.md promises that nothing was written if the node's error does not report an unknown outcome, or if the
    // call was never sent. The history check verifies that promise.
    private static bool WroteNothing(RpcException error) =>
        (error.StatusCode != StatusCode.DeadlineExceeded
            && error.Trailers.GetValue("vectron-role") is not null
            && error.Trailers.GetValue("vectron-outcome") is null)
        || error.Status.DebugException is SocketException { SocketErrorCode: SocketError.ConnectionRefused or SocketError.HostUnreachable }
        || error.Status.DebugException is HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError };
}
