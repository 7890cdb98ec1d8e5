using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Compatibility.Tests.Data;

/// <summary>A node of this build that runs on a copy of a release's data directory.</summary>
internal sealed class NodeWithReleasedData : IAsyncDisposable
{
    private readonly string folder;

    private NodeWithReleasedData(string folder, string[] flags)
    {
        this.folder = folder;
        var addresses = new NodeAddresses($"127.0.0.1:{FreePorts.Take()}", $"127.0.0.1:{FreePorts.Take()}", $"127.0.0.1:{FreePorts.Take()}");
        Process = new DriverProcess(1, addresses, [
            "-initial-members", $"1:{addresses.Raft}", "-data-dir", folder,
            "-grpc-addr", addresses.Grpc, "-raft-addr", addresses.Raft, "-http-addr", addresses.Http, .. flags]);
    }

    public DriverProcess Process { get; }

    public string NodeDirectory => Path.Combine(folder, "node-1");

    /// <summary>Starts the node and waits until it is ready.</summary>
    public static async Task<NodeWithReleasedData> StartAsync(Release release, params string[] flags)
    {
        var node = new NodeWithReleasedData(await ReleasedData.ExtractDataDirectoryAsync(release), flags);
        try
        {
            node.Process.Start();
            await node.Process.WaitUntilReadyAsync();
            return node;
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Process.DisposeAsync();
        Directory.Delete(folder, recursive: true);
    }
}
