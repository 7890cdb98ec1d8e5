using System.Globalization;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Benchmarks.Fleets;

/// <summary>
/// A fake worker with its own connection. It runs the replicas that it is given, and reports them. It makes the calls
/// of Vectron's worker, with their deadlines and retries.
/// </summary>
internal sealed class FleetWorker(Fleet fleet, string host, string zone) : IAsyncDisposable
{
    private const ulong HeartbeatsPerMembershipReport = 3;
    private const int MaxRegistrationAttempts = 5;

    private static readonly TimeSpan FirstProbeTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RegistrationTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RestartDelay = TimeSpan.FromSeconds(5);

    // The worker ignores the list, so this program need not parse it.
    private static readonly Method<ListWorkersRequest, object> ProbeMethod = new(
        MethodType.Unary,
        PlacementService.Descriptor.FullName,
        nameof(PlacementService.PlacementServiceClient.ListWorkers),
        Marshallers.Create(request => request.ToByteArray(), bytes => ListWorkersRequest.Parser.ParseFrom(bytes)),
        Marshallers.Create((_, _) => throw new NotSupportedException(), (DeserializationContext _) => new object()));

    private CancellationTokenSource stopSource = new();
    private volatile GrpcChannel? channel;
    private Task running = Task.CompletedTask;
    private volatile bool isEnrolled;

    /// <summary>The address that routes name. Nothing listens there.</summary>
    public string Address => $"{host}:9090";

    /// <summary>The worker's zone.</summary>
    public string Zone => zone;

    /// <summary>Whether the driver has ever accepted a heartbeat of this worker.</summary>
    public bool IsEnrolled => isEnrolled;

    /// <summary>Closes any earlier connection, and registers at a random time within a heartbeat interval.</summary>
    public async Task RestartAsync()
    {
        await CloseAsync();
        stopSource = new CancellationTokenSource();
        running = RunAsync(stopSource.Token);
    }

    /// <summary>Closes the connection, as a proxy does when its node stops answering.</summary>
    public void Disconnect() => channel?.Dispose();

    /// <summary>Stops the replicas and the heartbeats, but leaves the connection open, as a power cut does.</summary>
    public async Task SilenceAsync()
    {
        await stopSource.CancelAsync();
        try
        {
            await running;
        }
        catch (OperationCanceledException)
        {
            // The worker has stopped.
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync() => await CloseAsync();

    private async Task CloseAsync()
    {
        await SilenceAsync();
        channel?.Dispose();
        stopSource.Dispose();
    }

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        await Task.Delay(SteadyWorkers.HeartbeatInterval * Random.Shared.NextDouble(), cancellationToken);
        var id = await StartAsync(cancellationToken);
        var method = AssignmentReader.CreateHeartbeatMethod();
        using var timer = new PeriodicTimer(SteadyWorkers.HeartbeatInterval);
        try
        {
            // Counting from the id spreads the workers' membership reports over time.
            for (var number = id; ; number++)
            {
                var heartbeat = fleet.Shards.Advance(id, includesMembers: number % HeartbeatsPerMembershipReport == 0);

                var answer = await CallWithRetryAsync(
                    fleet.Heartbeats,
                    (invoker, options) => invoker.AsyncUnaryCall(method, host: null, options, heartbeat),
                    deadline: null,
                    cancellationToken);
                if (answer is { } assignments)
                {
                    fleet.Shards.Assign(id, assignments);
                    isEnrolled = true;
                }

                await timer.WaitForNextTickAsync(cancellationToken);
            }
        }
        finally
        {
            fleet.Shards.Assign(id, []);
        }
    }

    // A worker exits unless it finds a node and registers. Its supervisor then starts it again.
    private async Task<ulong> StartAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var hasFoundNode = await ProbeAsync(GetDeadline(FirstProbeTimeout), cancellationToken);
            if (hasFoundNode && await RegisterAsync(cancellationToken) is { } id)
            {
                return id;
            }

            cancellationToken.ThrowIfCancellationRequested();
            fleet.CountExit();
            Disconnect();
            await Task.Delay(RestartDelay, cancellationToken);
        }
    }

    private static DateTime GetDeadline(TimeSpan timeout) => TimeProvider.System.GetUtcNow().UtcDateTime + timeout;

    private async Task<bool> ProbeAsync(DateTime? deadline, CancellationToken cancellationToken)
    {
        Disconnect();
        channel = GrpcChannel.ForAddress($"http://{fleet.NodeAddress}");
        var list = await CallAsync(
            fleet.Probes,
            (invoker, options) => invoker.AsyncUnaryCall(ProbeMethod, host: null, options, new ListWorkersRequest()),
            deadline,
            cancellationToken);
        return list is not null;
    }

    // After a failed call, a worker looks for a node on a new connection, and repeats the call once.
    private async Task<T?> CallWithRetryAsync<T>(
        CallLog log,
        Func<CallInvoker, CallOptions, AsyncUnaryCall<T>> send,
        DateTime? deadline,
        CancellationToken cancellationToken)
        where T : class
    {
        if (await CallAsync(log, send, deadline, cancellationToken) is { } response)
        {
            return response;
        }

        var hasFoundNode = await ProbeAsync(deadline, cancellationToken);
        return hasFoundNode ? await CallAsync(log, send, deadline, cancellationToken) : null;
    }

    private Task<T?> CallAsync<T>(
        CallLog log,
        Func<CallInvoker, CallOptions, AsyncUnaryCall<T>> send,
        DateTime? deadline,
        CancellationToken cancellationToken)
        where T : class
    {
        cancellationToken.ThrowIfCancellationRequested();
        return log.MeasureAsync(
            options => send(channel!.CreateCallInvoker(), deadline is { } end ? options.WithDeadline(end) : options),
            cancellationToken);
    }

    private async Task<ulong?> RegisterAsync(CancellationToken cancellationToken)
    {
        var request = new RegisterWorkerRequest
        {
            GrpcAddress = Address,
            RaftAddress = $"{host}:9191",
            Capabilities = { "full_snapshots", "write" },
            Region = "default-region",
            Zone = zone,
            Rack = "default-rack",
        };
        for (var attempt = 0; attempt < MaxRegistrationAttempts; attempt++)
        {
            var response = await CallWithRetryAsync(
                fleet.Registrations,
                (invoker, options) =>
                    new PlacementService.PlacementServiceClient(invoker).RegisterWorkerAsync(request, options),
                GetDeadline(RegistrationTimeout),
                cancellationToken);
            if (response is not null)
            {
                return ulong.Parse(response.WorkerId, CultureInfo.InvariantCulture);
            }

            await Task.Delay(TimeSpan.FromSeconds(1), cancellationToken);
        }

        return null;
    }
}
