using System.Globalization;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Benchmarks.Fleets;

/// <summary>A fake worker with its own connection. It runs the replicas that it is given, and reports them.</summary>
internal sealed class FleetWorker(Fleet fleet, string host, string zone) : IAsyncDisposable
{
    private const ulong HeartbeatsPerMembershipReport = 3;

    private CancellationTokenSource stopSource = new();
    private GrpcChannel? channel;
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
        channel = GrpcChannel.ForAddress($"http://{fleet.NodeAddress}");
        running = RunAsync(channel.CreateCallInvoker(), stopSource.Token);
    }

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

    private static Method<HeartbeatRequest, IReadOnlyList<AssignedShard>> CreateHeartbeatMethod() => new(
        MethodType.Unary,
        PlacementService.Descriptor.FullName,
        nameof(PlacementService.PlacementServiceClient.Heartbeat),
        Marshallers.Create(request => request.ToByteArray(), bytes => HeartbeatRequest.Parser.ParseFrom(bytes)),
        Marshallers.Create((_, _) => throw new NotSupportedException(), new AssignmentReader().Read));

    private async Task CloseAsync()
    {
        await SilenceAsync();
        channel?.Dispose();
        stopSource.Dispose();
    }

    private async Task RunAsync(CallInvoker invoker, CancellationToken cancellationToken)
    {
        await Task.Delay(SteadyWorkers.HeartbeatInterval * Random.Shared.NextDouble(), cancellationToken);
        var id = await RegisterAsync(invoker, cancellationToken);
        var method = CreateHeartbeatMethod();
        using var timer = new PeriodicTimer(SteadyWorkers.HeartbeatInterval);
        try
        {
            // Counting from the id spreads the workers' membership reports over time.
            for (var number = id; ; number++)
            {
                var heartbeat = fleet.Shards.Advance(id, includesMembers: number % HeartbeatsPerMembershipReport == 0);

                // Real workers repeat a failed heartbeat once.
                if ((await SendAsync(heartbeat) ?? await SendAsync(heartbeat)) is { } assignments)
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

        Task<IReadOnlyList<AssignedShard>?> SendAsync(HeartbeatRequest heartbeat)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return fleet.Heartbeats.MeasureAsync(
                options => invoker.AsyncUnaryCall(method, host: null, options, heartbeat), cancellationToken);
        }
    }

    private async Task<ulong> RegisterAsync(CallInvoker invoker, CancellationToken cancellationToken)
    {
        var client = new PlacementService.PlacementServiceClient(invoker);
        var request = new RegisterWorkerRequest
        {
            GrpcAddress = Address,
            RaftAddress = $"{host}:9191",
            Capabilities = { "full_snapshots", "write" },
            Region = "default-region",
            Zone = zone,
            Rack = "default-rack",
        };
        while (true)
        {
            var response = await fleet.Registrations.MeasureAsync(
                options => client.RegisterWorkerAsync(request, options), cancellationToken);
            if (response is not null)
            {
                return ulong.Parse(response.WorkerId, CultureInfo.InvariantCulture);
            }

            await Task.Delay(TimeSpan.FromSeconds(1), cancellationToken);
        }
    }
}
