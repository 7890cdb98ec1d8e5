using System.Formats.Tar;
using System.IO.Compression;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Compatibility.Tests.Upgrades;

/// <summary>Three nodes whose data directories can be stored and started again. Dispose deletes their data.</summary>
internal sealed class RecordedCluster : IAsyncDisposable
{
    // The directories hold the members' addresses, so the ports are fixed. FreePorts never hands them out.
    private const int GrpcPortBase = 26_910;
    private const int RaftPortBase = 26_920;
    private const int HttpPortBase = 26_930;

    private static readonly int[] NodeIds = [1, 2, 3];

    private readonly string folder = Directory.CreateTempSubdirectory("vectron-pd-recorded-").FullName;

    public RecordedCluster(string program, params string[] flags) =>
        Nodes = [.. NodeIds.Select(id => CreateNode(id, program, flags))];

    public IReadOnlyList<DriverProcess> Nodes { get; }

    public DriverProcess GetNode(ulong id) => Nodes.Single(node => node.NodeId == id);

    public string GetDataDirectory(DriverProcess node) => Path.Combine(folder, $"node-{node.NodeId}");

    /// <summary>Fills the data directories from a recording.</summary>
    public async Task ExtractAsync(string name)
    {
        var file = File.OpenRead(ClusterRecording.GetArchivePath(name));
        await using var archive = new GZipStream(file, CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(archive, folder, overwriteFiles: false);
    }

    /// <summary>Stores the data directories as a recording. No node may be running.</summary>
    public async Task ArchiveAsync(string name)
    {
        var file = File.Create(ClusterRecording.GetArchivePath(name));
        await using var archive = new GZipStream(file, CompressionLevel.SmallestSize);
        await TarFile.CreateFromDirectoryAsync(folder, archive, includeBaseDirectory: false);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in Nodes)
        {
            await node.DisposeAsync();
        }

        Directory.Delete(folder, recursive: true);
    }

    private static NodeAddresses GetAddresses(int id) =>
        new($"127.0.0.1:{GrpcPortBase + id}", $"127.0.0.1:{RaftPortBase + id}", $"127.0.0.1:{HttpPortBase + id}");

    private DriverProcess CreateNode(int id, string program, string[] flags)
    {
        var addresses = GetAddresses(id);
        var members = string.Join(',', NodeIds.Select(member => $"{member}:{GetAddresses(member).Raft}"));
        string[] arguments =
        [
            "-node-id", $"{id}", "-initial-members", members, "-data-dir", folder,
            "-grpc-addr", addresses.Grpc, "-raft-addr", addresses.Raft, "-http-addr", addresses.Http, .. flags,
        ];
        return new DriverProcess((ulong)id, addresses, arguments) { Program = program };
    }
}
