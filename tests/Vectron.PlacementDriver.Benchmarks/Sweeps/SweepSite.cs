using System.Diagnostics;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Grpc.Health.V1;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Benchmarks.References;
using Vectron.PlacementDriver.Benchmarks.Sweeps.Rows;
using Vectron.PlacementDriver.Cli;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.Sweeps;

/// <summary>A real node with a cluster of one shape. This file sends it what the rows ask for.</summary>
internal sealed partial class SweepSite : ISweepSite, IAsyncDisposable
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromMinutes(1);

    private readonly string directory = Directory.CreateTempSubdirectory("vectron-pd-sweep-").FullName;
    private readonly HttpClient httpClient = new(new SocketsHttpHandler { AllowAutoRedirect = false });
    private readonly Dictionary<DriverProcess, GrpcChannel> channels = [];
    private readonly Stopwatch sinceHeartbeats = new();
    private readonly ProcessCluster cluster;
    private readonly SweepShape shape;
    private readonly SweepFleet fleet;
    private readonly CancellationToken cancellationToken;
    private ProcessCluster? emptyCluster;

    /// <summary>Creates a site. <see cref="StartAsync"/> starts and fills it.</summary>
    public SweepSite(SweepShape shape, CancellationToken cancellationToken)
    {
        (this.shape, this.cancellationToken) = (shape, cancellationToken);
        cluster = ProcessCluster.Create(1, NodeArguments);
        fleet = new SweepFleet(Connect(FirstNode), shape.Workers + SweepFleet.ZoneCount);
    }

    /// <inheritdoc/>
    public SweepFacts Facts { get; } = new();

    /// <inheritdoc/>
    public IEnumerable<CheckedShard> ShardsOfFirstWorker =>
        fleet.ShardsOfFirstWorker.Select(shard => new CheckedShard { ShardId = shard.Id, Epoch = shard.Epoch });

    /// <summary>The node that the current row talks to.</summary>
    public DriverProcess Node => (emptyCluster ?? cluster).Nodes[0];

    private DriverProcess FirstNode => cluster.Nodes[0];

    /// <inheritdoc/>
    public async Task CallAsync(MethodDescriptor method, IMessage request)
    {
        // On the wire, every kind of call with one request looks like this kind.
        var streaming = new Method<IMessage, IMessage>(
            MethodType.ServerStreaming,
            method.Service.FullName,
            method.Name,
            Marshallers.Create(message => message.ToByteArray(), method.InputType.Parser.ParseFrom),
            Marshallers.Create(message => message.ToByteArray(), method.OutputType.Parser.ParseFrom));
        var options = new CallOptions(deadline: DateTime.UtcNow + CallTimeout, cancellationToken: cancellationToken);
        using var call = Connect(Node).AsyncServerStreamingCall(streaming, host: null, options, request);
        await foreach (var response in call.ResponseStream.ReadAllAsync(cancellationToken))
        {
            Learn(response);
            if (response is WatchResponse { Last: true } or HealthCheckResponse)
            {
                return;
            }
        }
    }

    /// <inheritdoc/>
    public Task RunCommandAsync(string line, bool maySayNo) => Programs.RunAsync(
        [Programs.CliPath, .. line.Split(' ').Select(Facts.Fill), "--address", Node.Addresses.Grpc, "--timeout", "1m"],
        exitCode => exitCode == 0 || (maySayNo && exitCode == (int)ExitCode.No),
        cancellationToken);

    /// <inheritdoc/>
    public async Task GetPageAsync(string path)
    {
        var address = new Uri($"http://{Node.Addresses.Http}{Facts.Fill(path)}");
        using var response = await httpClient.GetAsync(
            address, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        if ((int)response.StatusCode >= StatusCodes.Status400BadRequest)
        {
            throw new InvalidOperationException($"the node answers with {response.StatusCode}");
        }

        using var body = new StreamReader(await response.Content.ReadAsStreamAsync(cancellationToken));
        _ = path.EndsWith("/feed", StringComparison.Ordinal)
            ? await body.ReadLineAsync(cancellationToken)
            : await body.ReadToEndAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public RegisterWorkerRequest CreateRegistration(ulong workerId) => fleet.CreateRegistration(workerId);

    /// <inheritdoc/>
    public HeartbeatRequest CreateHeartbeat() => fleet.CreateHeartbeat();

    /// <inheritdoc/>
    public Task SendHeartbeatsAsync()
    {
        sinceHeartbeats.Restart();
        return fleet.SendHeartbeatsAsync(hasWrites: false, cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        httpClient.Dispose();
        foreach (var channel in channels.Values)
        {
            channel.Dispose();
        }

        await EndRowAsync();
        foreach (var node in laterNodes)
        {
            await node.DisposeAsync();
        }

        await cluster.DisposeAsync();
        await fleet.DisposeAsync();
        Directory.Delete(directory, recursive: true);
    }

    private CallInvoker Connect(DriverProcess node)
    {
        if (!channels.TryGetValue(node, out var channel))
        {
            channels[node] = channel = GrpcChannel.ForAddress(
                $"http://{node.Addresses.Grpc}", new GrpcChannelOptions { MaxReceiveMessageSize = null });
        }

        return channel.CreateCallInvoker();
    }

    private void Learn(IMessage response)
    {
        var (name, value) = response switch
        {
            RegisterWorkerResponse worker => ("NEW_WORKER", worker.WorkerId),
            RegisterRerankerResponse reranker => ("RERANKER", reranker.RerankerId),
            BeginRestoreResponse restore => ("RESTORE", $"{restore.RestoreId}"),
            GetSettingsResponse settings => ("REVISION", $"{settings.Revision}"),
            PlanMovesResponse plan => ("PLAN", plan.Hash),
            _ => (null, ""),
        };
        if (name is not null)
        {
            Facts[name] = value;
        }
    }
}
