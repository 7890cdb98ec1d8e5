using System.Text.Json;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Benchmarks.References;

/// <summary>Three etcd nodes with default settings, on the same disk as the driver's nodes.</summary>
internal sealed class EtcdCluster : IAsyncDisposable
{
    private const int NodeCount = 3;

    private static readonly HttpClient Http = new() { Timeout = TimeSpan.FromSeconds(5) };

    private readonly string directory = Directory.CreateTempSubdirectory("vectron-etcd-").FullName;
    private readonly List<ChildProcess> nodes = [];
    private readonly string[] clientAddresses = [.. Enumerable.Range(0, NodeCount).Select(_ => $"127.0.0.1:{FreePorts.Take()}")];
    private readonly string[] peerAddresses = [.. Enumerable.Range(0, NodeCount).Select(_ => $"127.0.0.1:{FreePorts.Take()}")];

    /// <summary>The process ids of the nodes.</summary>
    public IReadOnlyList<int> ProcessIds => [.. nodes.Select(node => node.Id)];

    /// <summary>The leader's client address.</summary>
    public string LeaderAddress { get; private set; } = "";

    /// <summary>The leader's process id.</summary>
    public int LeaderProcessId => nodes[Array.IndexOf(clientAddresses, LeaderAddress)].Id;

    /// <summary>Starts the nodes and waits until each passes its health check, which includes a read through the leader.</summary>
    public static async Task<EtcdCluster> StartAsync()
    {
        var program = EtcdPrograms.RequireServer();
        var cluster = new EtcdCluster();
        for (var i = 0; i < NodeCount; i++)
        {
            cluster.StartNode(program, i);
        }

        try
        {
            await Task.WhenAll(cluster.clientAddresses.Select((address, i) => Eventually.TrueAsync(
                () => cluster.CheckHealthAsync(address), () => $"etcd should become healthy; it printed:\n{cluster.nodes[i].LastLines}")));
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Puts a small value through a follower.</summary>
    /// <exception cref="HttpRequestException">The write failed.</exception>
    public async Task PutThroughFollowerAsync(CancellationToken cancellationToken)
    {
        var follower = clientAddresses.First(address => address != LeaderAddress);
        using var response = await Http.PostAsJsonAsync(
            new Uri($"http://{follower}/v3/kv/put"),
            new { Key = "key"u8.ToArray(), Value = "value"u8.ToArray() },
            cancellationToken);
        response.EnsureSuccessStatusCode();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var node in nodes)
        {
            await node.DisposeAsync();
        }

        Directory.Delete(directory, recursive: true);
    }

    private void StartNode(string program, int index)
    {
        var members = string.Join(',', peerAddresses.Select((address, n) => $"e{n}=http://{address}"));
        nodes.Add(ChildProcess.Start(
            program, "--name", $"e{index}", "--data-dir", Path.Combine(directory, $"e{index}"),
            "--listen-client-urls", $"http://{clientAddresses[index]}", "--advertise-client-urls", $"http://{clientAddresses[index]}",
            "--listen-peer-urls", $"http://{peerAddresses[index]}", "--initial-advertise-peer-urls", $"http://{peerAddresses[index]}",
            "--initial-cluster", members));
    }

    // Checks a node's health, and records its address if it is the leader.
    private async Task<bool> CheckHealthAsync(string address)
    {
        using var health = await Http.GetAsync(new Uri($"http://{address}/health"));
        if (!health.IsSuccessStatusCode)
        {
            return false;
        }

        using var response = await Http.PostAsJsonAsync(new Uri($"http://{address}/v3/maintenance/status"), new object());
        var status = await response.Content.ReadFromJsonAsync<JsonElement>();
        if (status.GetProperty("leader").GetString() == status.GetProperty("header").GetProperty("member_id").GetString())
        {
            LeaderAddress = address;
        }

        return true;
    }
}
