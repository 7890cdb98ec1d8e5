using System.IO.Compression;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

/// <summary>A place for the file of <c>debug</c>.</summary>
internal sealed class DebugFile : IDisposable
{
    public static readonly string[] Reports =
        ["status", "doctor", "members", "settings", "workers", "collections", "shard-problems", "moves", "history"];

    public DirectoryInfo Folder { get; } = Directory.CreateTempSubdirectory("vectron-pd-debug-");

    public string FullPath => Path.Combine(Folder.FullName, "debug.zip");

    /// <summary>The command line that writes this file.</summary>
    public string[] GetArguments(IReadOnlyList<DriverProcess> nodes) =>
    [
        "debug", FullPath, "--address", string.Join(',', nodes.Select(node => node.Addresses.Grpc)),
        "--http-port", string.Join(',', nodes.Select(node => node.Addresses.Http.Split(':')[^1])),
    ];

    /// <summary>Returns the text of each entry, by its name.</summary>
    public Dictionary<string, string> Read()
    {
        using var zip = ZipFile.OpenRead(FullPath);
        return zip.Entries.ToDictionary(entry => entry.FullName, entry =>
        {
            using var reader = new StreamReader(entry.Open());
            return reader.ReadToEnd();
        });
    }

    public void Dispose() => Folder.Delete(recursive: true);
}
