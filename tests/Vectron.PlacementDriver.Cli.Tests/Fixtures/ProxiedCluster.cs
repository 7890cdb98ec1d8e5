using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Faults;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Fixtures;

/// <summary>Three nodes as real processes, each with a proxy in front of its Raft port.</summary>
internal sealed class ProxiedCluster : IAsyncDisposable
{
    private readonly DirectoryInfo directory = Directory.CreateTempSubdirectory("vectron-pd-");
    private readonly TcpProxy[] proxies;

    public ProxiedCluster(params string[] extraArguments)
    {
        var ports = Enumerable.Range(1, 3).Select(id => (Id: (ulong)id, Advertised: FreePorts.Take(), Raft: FreePorts.Take())).ToArray();
        var members = string.Join(',', ports.Select(port => $"{port.Id}:127.0.0.1:{port.Advertised}"));
        proxies = [.. ports.Select(port => new TcpProxy(port.Advertised, port.Raft))];
        Nodes = [.. ports.Select(port =>
        {
            var addresses = new NodeAddresses($"127.0.0.1:{FreePorts.Take()}", $"127.0.0.1:{port.Raft}", $"127.0.0.1:{FreePorts.Take()}");
            return new DriverProcess(port.Id, addresses,
            [
                "-node-id", $"{port.Id}", "-initial-members", members, "-data-dir", directory.FullName, "-grpc-addr", addresses.Grpc,
                "-raft-addr", addresses.Raft, "-advertise-raft-addr", $"127.0.0.1:{port.Advertised}", "-http-addr", addresses.Http, .. extraArguments,
            ]);
        })];
    }

    public IReadOnlyList<DriverProcess> Nodes { get; }

    /// <summary>The proxy through which the other nodes connect to a node.</summary>
    public TcpProxy GetProxy(DriverProcess node) => proxies[node.NodeId - 1];

    public async ValueTask DisposeAsync()
    {
        foreach (var node in Nodes)
        {
            await node.DisposeAsync();
            GetProxy(node).Dispose();
        }

        directory.Delete(recursive: true);
    }
}
