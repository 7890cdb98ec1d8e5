namespace Vectron.PlacementDriver.Replication.Tests.Nodes;

/// <summary>A temporary folder that is deleted on disposal.</summary>
internal sealed class TestFolder : IDisposable
{
    public string Path { get; } = Directory.CreateTempSubdirectory("vectron-replication-").FullName;

    public void Dispose() => Directory.Delete(Path, recursive: true);
}
