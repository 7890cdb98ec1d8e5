using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Http.Json;
using System.Text.Json;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Testing.Processes;

/// <summary>One placement driver node with its addresses and its output. It is usually a real process.</summary>
public sealed class DriverProcess : IAsyncDisposable
{
    /// <summary>The path of the server program from the current build.</summary>
    public static readonly string CurrentProgram = TestedPrograms.Server;

    // Most tests need several shards, and cannot wait for the gateways' caches.
    private static readonly (string Flag, string Text)[] TestFirstValues =
        [("-shards-per-collection", "16"), ("-route-grace", "2s")];

    private readonly IReadOnlyList<string> arguments;
    private readonly HttpClient httpClient;
    private readonly string scheme;
    private readonly string? networkNamespace;
    private readonly ConcurrentQueue<(string Program, string Text)> output = [];
    private readonly GrpcChannel channel;
    private Process? process;
    private WebApplication? inProcessNode;

    public DriverProcess(
        ulong nodeId,
        NodeAddresses addresses,
        IReadOnlyList<string> arguments,
        string? networkNamespace = null,
        Func<SocketsHttpHandler>? createTlsHandler = null)
    {
        NodeId = nodeId;
        Addresses = addresses;
        this.arguments = arguments;
        this.networkNamespace = networkNamespace;
        scheme = createTlsHandler is null ? "http" : "https";
        httpClient = new HttpClient(createTlsHandler?.Invoke() ?? new SocketsHttpHandler()) { Timeout = TimeSpan.FromSeconds(5) };
        var handler = createTlsHandler?.Invoke() ?? new SocketsHttpHandler { EnableMultipleHttp2Connections = true };

        // Only namespaces drop packets. Elsewhere a timeout would do harm: if a call races with it, Grpc.Net.Client never reconnects.
        handler.ConnectTimeout = networkNamespace is null ? Timeout.InfiniteTimeSpan : TimeSpan.FromSeconds(1);
        channel = GrpcChannel.ForAddress(
            $"{scheme}://{addresses.Grpc}",
            new GrpcChannelOptions
            {
                HttpHandler = handler,
                DisposeHttpClient = true,
                InitialReconnectBackoff = TimeSpan.FromMilliseconds(50),
                MaxReconnectBackoff = TimeSpan.FromMilliseconds(200),
            });
        Client = new PlacementService.PlacementServiceClient(channel);
        ClusterClient = new ClusterService.ClusterServiceClient(channel);
        OperationsClient = new OperationsService.OperationsServiceClient(channel);
        WorkerClient = new WorkerService.WorkerServiceClient(channel);
    }

    public ulong NodeId { get; }

    public NodeAddresses Addresses { get; }

    public PlacementService.PlacementServiceClient Client { get; }

    public ClusterService.ClusterServiceClient ClusterClient { get; }

    public WorkerService.WorkerServiceClient WorkerClient { get; }

    /// <summary>A client for the operations service, which pauses scheduling and handles freezes.</summary>
    public OperationsService.OperationsServiceClient OperationsClient { get; }

    /// <summary>The program to run on the next start.</summary>
    public string Program { get; set; } = CurrentProgram;

    /// <summary>Whether a new cluster gets the product's shard count and route grace, and not the tests'.</summary>
    public bool UsesProductDefaults { get; set; }

    /// <summary>Extra environment variables for the next start, in addition to those of the test process.</summary>
    public IDictionary<string, string> Environment { get; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>
    /// Files that the node sees in place of the machine's, by the path that each replaces. Needs root.
    /// </summary>
    public IReadOnlyDictionary<string, string> ReplacedFiles { get; init; } = new Dictionary<string, string>();

    public bool IsRunning => inProcessNode is not null || process is { HasExited: false };

    public int ProcessId => process!.Id;

    /// <summary>The output of all runs of this node so far.</summary>
    public string Output => string.Join('\n', output.Select(line => line.Text));

    /// <summary>The lines of <see cref="Output"/>, each with the program that printed it.</summary>
    public IEnumerable<(string Program, string Text)> OutputLines => output;

    /// <summary>How often the node has stood early because its leader refused connections, over all its runs.</summary>
    public int EarlyElectionCount =>
        output.Count(line => line.Text.Contains("starts an early election", StringComparison.Ordinal));

    /// <summary>Starts the node and calls <see cref="WaitUntilRespondingAsync"/>.</summary>
    public Task StartAndWaitUntilRespondingAsync()
    {
        Start();
        return WaitUntilRespondingAsync();
    }

    /// <summary>Waits until the node reports its state, whether or not it is a cluster member.</summary>
    public Task WaitUntilRespondingAsync() =>
        Eventually.TrueAsync(async () => (await GetStateAsync()).ValueKind == JsonValueKind.Object, () => Output);

    public void Start()
    {
        string[] command = [TestedPrograms.GetLauncher(Program), Program, .. ListArguments()];
        if (ReplacedFiles.Count > 0)
        {
            var mounts = string.Concat(ReplacedFiles.Select(file => $"mount --bind '{file.Value}' '{file.Key}' && "));
            command = ["unshare", "--mount", "sh", "-c", $"{mounts}exec \"$@\"", "sh", .. command];
        }

        // Avoid "ip netns exec": it gives the process its own mount namespace, which keeps the test's file systems in
        // use after the test unmounts them.
        var fullCommand = networkNamespace is null ? command : ["nsenter", $"--net=/run/netns/{networkNamespace}", .. command];
        var startInfo = new ProcessStartInfo(fullCommand[0], fullCommand[1..])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in Environment)
        {
            startInfo.Environment[name] = value;
        }

        var startedProgram = Program;
        process?.Dispose();
        process = new Process { StartInfo = startInfo };
        process.OutputDataReceived += (_, line) => RecordOutput(startedProgram, line.Data);
        process.ErrorDataReceived += (_, line) => RecordOutput(startedProgram, line.Data);
        process.Start();
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
    }

    /// <summary>Starts the node in the test process. It runs until it is disposed, and takes no signals.</summary>
    public Task StartInProcessAsync()
    {
        inProcessNode = InProcessNode.Build([.. ListArguments()], line => RecordOutput(CurrentProgram, line));
        return inProcessNode.StartAsync();
    }

    // Released programs lack one of the flags, and have these values as their defaults.
    private IEnumerable<string> ListArguments()
    {
        var firstValues = Program == CurrentProgram && !UsesProductDefaults ? TestFirstValues : [];
        return firstValues
            .Where(value => !arguments.Contains(value.Flag))
            .SelectMany(value => new[] { value.Flag, value.Text })
            .Concat(arguments);
    }

    public void SendSignal(int signal) => Signals.Send(ProcessId, signal);

    /// <summary>Kills the process, which must be running, and waits until it has exited.</summary>
    public async Task KillAsync()
    {
        if (process is not { HasExited: false })
        {
            throw new InvalidOperationException($"node {NodeId} has no running process; it printed:\n{Output}");
        }

        process.Kill();
        await WaitForExitAsync();
    }

    /// <summary>Waits for the process to end and returns its exit code.</summary>
    public async Task<int> WaitForExitAsync()
    {
        using var timeout = new CancellationTokenSource(Eventually.Limit);
        await process!.WaitForExitAsync(timeout.Token);
        return process.ExitCode;
    }

    /// <summary>Waits until the node's output contains the text.</summary>
    public Task WaitForOutputAsync(string text) => Eventually.TrueAsync(
        () => Task.FromResult(Output.Contains(text, StringComparison.Ordinal)), () => $"node {NodeId} should log: {text}\nIt printed:\n{Output}");

    /// <summary>
    /// Waits until /readyz reports that the node serves linearizable reads, and until the gRPC channel has reconnected.
    /// After connection failures, the channel backs off and fails calls without sending them.
    /// </summary>
    public async Task WaitUntilReadyAsync()
    {
        await Eventually.TrueAsync(
            async () =>
            {
                IsRunning.Should().BeTrue($"node {NodeId} should be running; it printed:\n{Output}");
                using var response = await httpClient.GetAsync(new Uri($"{scheme}://{Addresses.Http}/readyz"));
                return response.IsSuccessStatusCode;
            },
            () => $"node {NodeId} should become ready; it printed:\n{Output}");
        using var timeout = new CancellationTokenSource(Eventually.Limit);
        await channel.ConnectAsync(timeout.Token);
    }

    /// <summary>Fetches the JSON from /debug/state.</summary>
    public async Task<JsonElement> GetStateAsync() =>
        await httpClient.GetFromJsonAsync<JsonElement>(new Uri($"{scheme}://{Addresses.Http}/debug/state"));

    /// <summary>Asks this node for the names of all collections.</summary>
    public async Task<IReadOnlyCollection<string>> GetCollectionNamesAsync() =>
        (await Client.ListCollectionsAsync(new ListCollectionsRequest(), deadline: DateTime.UtcNow.AddSeconds(10)))
        .Collections;

    /// <summary>Runs the <c>readmit</c> command against this node, for another node whose directory is new.</summary>
    public async Task<(int Code, string Output)> ReadmitAsync(ulong nodeId, string incarnation)
    {
        var run = await DriverProgram.RunAsync("readmit", "-grpc-addr", Addresses.Grpc, $"{nodeId}", incarnation);
        return (run.Code, run.Output + run.Error);
    }

    public async ValueTask DisposeAsync()
    {
        channel.Dispose();
        httpClient.Dispose();
        if (Interlocked.Exchange(ref inProcessNode, null) is { } node)
        {
            await using (node)
            {
                await node.StopAsync();
            }
        }
        else if (IsRunning)
        {
            await KillAsync();
        }

        process?.Dispose();
    }

    private void RecordOutput(string program, string? line)
    {
        if (line is not null)
        {
            output.Enqueue((program, line));
        }
    }
}
