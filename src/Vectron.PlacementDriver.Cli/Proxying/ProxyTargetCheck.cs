using System.Net;
using System.Net.Sockets;
using Vectron.PlacementDriver.Platform.Connections;

namespace Vectron.PlacementDriver.Cli.Proxying;

/// <summary>Tries a node's name and health port from this machine, to find what would keep HAProxy from using the node.</summary>
internal static class ProxyTargetCheck
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Returns the target with what was learned about its name, and a warning for each problem.
    /// </summary>
    public static async Task<(ProxyTarget Target, List<string> Warnings)> RunAsync(ProxyTarget target, CancellationToken cancellationToken)
    {
        var warnings = new List<string>();
        var address = new DnsEndPoint(target.Host, target.HttpPort);
        var progress = new ConnectionProgress();
        var failure = await TryAsync(token => ConnectAsync(address, progress, token), cancellationToken);
        var cause = failure is OperationCanceledException ? progress.DescribeTimeout() : failure;
        if (cause is SocketException { SocketErrorCode: SocketError.TryAgain })
        {
            return (target, [$"node {target.NodeId} was not checked: {cause.Message}"]);
        }

        if (failure is not null)
        {
            warnings.Add(
                $"node {target.NodeId} cannot be reached at {target.Host}, port {target.HttpPort}, from this machine. HAProxy uses a node only while "
                + "it can check it there: if the node is running, see --http-port and the node's -http-addr");
        }

        var addresses = target.HasDnsName ? await ResolveAsync(target.Host, cancellationToken) : [];
        if (addresses.Length == 0)
        {
            return (target, warnings);
        }

        target = target with { HasOnlyIPv6 = addresses.All(ip => ip.AddressFamily == AddressFamily.InterNetworkV6) };
        if (await IsUnknownToDnsAsync(target.Host, cancellationToken))
        {
            target = target with { IsUnknownToDns = true };
            warnings.Add(
                $"{target.Host} resolves only through a hosts file or a search domain, so HAProxy notices a new IP address only when it is reloaded. "
                + $"To avoid that, give node {target.NodeId} its full DNS name in -advertise-grpc-addr");
        }

        return (target, warnings);
    }

    private static async Task ConnectAsync(
        DnsEndPoint address, ConnectionProgress progress, CancellationToken cancellationToken)
    {
        await using var connection =
            await Dialer.DialAsync(address, NameResolver.WithoutFallback, progress, cancellationToken);
    }

    private static async Task<bool> IsUnknownToDnsAsync(string host, CancellationToken cancellationToken)
    {
        // A final dot makes the system ask DNS for exactly this name, as HAProxy does.
        var absoluteName = host.TrimEnd('.') + ".";
        return await ResolveAsync(absoluteName, cancellationToken) is [];
    }

    // Returns no address if the name does not resolve in time.
    private static async Task<IPAddress[]> ResolveAsync(string name, CancellationToken cancellationToken)
    {
        IPAddress[] addresses = [];
        _ = await TryAsync(
            async token => addresses = await NameResolver.WithoutFallback.ResolveAsync(name, token), cancellationToken);
        return addresses;
    }

    // Returns the attempt's failure, or null if it succeeds in time.
    private static async Task<Exception?> TryAsync(
        Func<CancellationToken, Task> attempt, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(TimeLimit);
        try
        {
            await attempt(timeout.Token);
            return null;
        }
        catch (Exception failure) when (failure is SocketException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return failure;
        }
    }
}
