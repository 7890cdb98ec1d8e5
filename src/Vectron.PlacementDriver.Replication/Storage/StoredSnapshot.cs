using DotNext.IO;
using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>A snapshot file. The whole file, including its header, is sent to followers unchanged.</summary>
internal sealed class StoredSnapshot(string path, long index, long term) : ISnapshot
{
    /// <summary>The path of the file.</summary>
    public string Path => path;

    /// <summary>The file's size; 0 once it has been replaced and deleted.</summary>
    public long SizeBytes => new FileInfo(path) is { Exists: true } file ? file.Length : 0;

    /// <inheritdoc />
    public long Index => index;

    /// <inheritdoc />
    public long Term => term;

    bool ILogEntry.IsSnapshot => true;

    bool IDataTransferObject.IsReusable => true;

    long? IDataTransferObject.Length => new FileInfo(path).Length;

    async ValueTask IDataTransferObject.WriteToAsync<TWriter>(TWriter writer, CancellationToken cancellationToken)
    {
        using var file = SnapshotFile.OpenRead(path);
        await writer.CopyFromAsync(file, count: null, cancellationToken);
    }
}
