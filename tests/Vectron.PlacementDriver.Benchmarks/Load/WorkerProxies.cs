using System.Text.RegularExpressions;
using Grpc.Net.Client;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;
using PlacementClient = Vectron.PlacementDriver.Protocol.V1.PlacementService.PlacementServiceClient;

namespace Vectron.PlacementDriver.Benchmarks.Load;

/// <summary>
/// One HAProxy that stands in for the proxies of many workers. It has a copy of the sections that
/// <c>haproxy-config</c> writes for each worker, with the worker's own address, checks, certificate and connection.
/// </summary>
internal sealed partial class WorkerProxies : IAsyncDisposable
{
    private readonly HaproxyProcess haproxy;
    private readonly GrpcChannel[] channels;

    private WorkerProxies(HaproxyProcess haproxy, GrpcChannel[] channels) =>
        (this.haproxy, this.channels) = (haproxy, channels);

    /// <summary>A client for each worker.</summary>
    public IReadOnlyList<PlacementClient> Clients => [.. channels.Select(channel => new PlacementClient(channel))];

    /// <summary>How often a proxy has marked a node down so far.</summary>
    public int MarkedDownCount => haproxy.Output.AsSpan().Count(" is DOWN");

    // The start of a section that each worker needs for itself.
    [GeneratedRegex(@"^(listen|backend) \S+", RegexOptions.Multiline)]
    private static partial Regex SectionStart { get; }

    // The backend in a reference such as "track ready/pd1".
    [GeneratedRegex(@" track [^/\s]+(?=/)")]
    private static partial Regex TrackedBackend { get; }

    /// <summary>Starts the proxies.</summary>
    /// <param name="nodes">All members, ordered by id.</param>
    /// <param name="count">The number of workers.</param>
    /// <param name="isForWorker">Whether to pass <c>--for worker</c>. Without it, TLS passes through.</param>
    /// <param name="tls">The cluster's certificates; null for plain text.</param>
    public static async Task<WorkerProxies> StartAsync(
        IReadOnlyList<DriverProcess> nodes, int count, bool isForWorker, ClusterTls? tls)
    {
        var port = FreePorts.Take();
        var (proxyTls, workerTls) = isForWorker ? (tls, (ClusterTls?)null) : (null, tls);
        var proxyArguments = proxyTls?.CreateProxyArguments(GetIdentity(0)) ?? [];
        string[] kind = isForWorker ? ["--for", "worker"] : [];
        var config = await HaproxyProcess.WriteConfigAsync(
            nodes, GetAddress(0, port), [.. kind, .. tls?.CliArguments ?? [], .. proxyArguments]);
        var sections = config[SectionStart.Match(config).Index..];
        var copies = Enumerable.Range(1, count - 1).Select(index =>
        {
            var copy = TrackedBackend.Replace(SectionStart.Replace(sections, $"$0-{index}"), $"$0-{index}")
                .Replace(GetAddress(0, port), GetAddress(index, port), StringComparison.Ordinal);
            return proxyTls is null
                ? copy
                : copy.Replace(proxyArguments[1], proxyTls.WritePem(GetIdentity(index)), StringComparison.Ordinal);
        });
        var haproxy = new HaproxyProcess(string.Join('\n', copies.Prepend(config)), GetAddress(0, port));
        var proxies = new WorkerProxies(
            haproxy, [.. Enumerable.Range(0, count).Select(index => CreateChannel(index, port, workerTls))]);
        try
        {
            await haproxy.WaitUntilUpAsync("pd1");
            return proxies;
        }
        catch
        {
            await proxies.DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        Array.ForEach(channels, channel => channel.Dispose());
        return haproxy.DisposeAsync();
    }

    private static string GetIdentity(int index) => $"worker/{SteadyWorkers.GetRaftAddress(index)}";

    // Each proxy listens on its own loopback address.
    private static string GetAddress(int index, int port) => $"127.1.{index / 250}.{1 + (index % 250)}:{port}";

    private static GrpcChannel CreateChannel(int index, int port, ClusterTls? tls)
    {
        var handler = tls?.CreateHandler(GetIdentity(index)) ?? new SocketsHttpHandler();
        handler.UseProxy = false;
        return GrpcChannel.ForAddress(
            $"{(tls is null ? "http" : "https")}://{GetAddress(index, port)}",
            new GrpcChannelOptions { HttpHandler = handler, DisposeHttpClient = true });
    }
}
