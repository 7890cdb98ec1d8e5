using Microsoft.Extensions.Logging.Abstractions;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Offline;

/// <summary>
/// Reads the data directory of a node that is not running. It works on a copy, because opening a log modifies its
/// files, and the original directory must stay unchanged.
/// </summary>
public static class OfflineDirectory
{
    private const string IdentityName = "identity.json";

    /// <summary>Replays a directory up to an index.</summary>
    /// <param name="path">The folder <c>node-&lt;id&gt;</c>, or its parent if that holds no other node.</param>
    /// <param name="index">The last entry to apply; null for the last one that the node knew to be committed.</param>
    /// <param name="withUncommitted">
    /// Whether to include entries that the node did not know to be committed. They may or may not have been acknowledged.
    /// </param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <param name="seen">Called in order with the index and the commands of each applied entry; may be null.</param>
    /// <exception cref="DataDirectoryException">The directory is in use, incomplete or damaged, or does not hold that index.</exception>
    public static async Task<OfflineState> ReadAsync(
        string path, long? index, bool withUncommitted, CancellationToken cancellationToken, Action<long, CommandBatch>? seen = null)
    {
        var directory = FindNodeDirectory(path);
        var identity = DataDirectory.ReadIdentity(directory);
        var scratch = CreateTempDirectory();

        // The source directory may have any name, but DataDirectory expects a directory that is named after the node
        // id.
        var copy = DataDirectory.PathIn(scratch, identity.NodeId);
        try
        {
            using (DirectoryLock.Acquire(directory))
            {
                await Task.Run(() => Copy(directory, copy, cancellationToken), cancellationToken);
            }

            return await ReplayAsync(scratch, identity, index, withUncommitted, seen, cancellationToken);
        }
        catch (DataDirectoryException e) when (e.Message.Contains(copy, StringComparison.Ordinal))
        {
            throw new DataDirectoryException(e.Message.Replace(copy, directory, StringComparison.Ordinal), e);
        }
        finally
        {
            Directory.Delete(scratch, recursive: true);
        }
    }

    private static string CreateTempDirectory()
    {
        try
        {
            return Directory.CreateTempSubdirectory("vectron-pd-offline-").FullName;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new DataDirectoryException(
                $"a temporary copy of the data directory cannot be created in {Path.GetTempPath()}: set TMPDIR to a writable directory with room for it", e);
        }
    }

    private static string FindNodeDirectory(string path)
    {
        var fullPath = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        if (File.Exists(Path.Combine(fullPath, IdentityName)))
        {
            return fullPath;
        }

        string[] nodes = Directory.Exists(fullPath)
            ? [.. Directory.GetDirectories(fullPath, "node-*").Where(folder => File.Exists(Path.Combine(folder, IdentityName)))]
            : throw new DataDirectoryException($"{path} {(File.Exists(fullPath) ? "is not a directory" : "does not exist")}");
        return nodes switch
        {
            [var only] => only,
            [] => throw new DataDirectoryException($"{path} is not a node's data directory: {IdentityName} is missing"),
            _ => throw new DataDirectoryException(
                $"{path} holds {nodes.Length} nodes: name one of {string.Join(", ", nodes.Order(StringComparer.Ordinal))}"),
        };
    }

    private static void Copy(string from, string to, CancellationToken cancellationToken)
    {
        foreach (var file in Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories))
        {
            cancellationToken.ThrowIfCancellationRequested();
            var relative = Path.GetRelativePath(from, file);
            var copy = Path.Combine(to, relative);
            if (!Path.GetFileName(file).StartsWith("lock", StringComparison.Ordinal)
                && !relative.StartsWith(ReplacedCopies.FolderName + Path.DirectorySeparatorChar, StringComparison.Ordinal))
            {
                _ = Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
                File.Copy(file, copy);
            }
        }
    }

    private static async Task<OfflineState> ReplayAsync(
        string root, DirectoryIdentity identity, long? index, bool withUncommitted, Action<long, CommandBatch>? seen,
        CancellationToken cancellationToken)
    {
        using var directory = DataDirectory.Open(root, identity.ClusterNumber, identity.NodeId);
        using var members = new MemberList(directory, NullLogger.Instance);
        var snapshots = new SnapshotStore(directory.SnapshotPath, NullLogger.Instance);
        var oldest = snapshots.Current?.Index ?? 0;
        if (index < oldest)
        {
            throw new DataDirectoryException($"the state at index {index} is no longer available: the oldest state is at index {oldest}");
        }

        var placement = new BoundedPlacement(index ?? long.MaxValue, seen);
        var machine = new ReplicatedStateMachine(placement, snapshots, members, long.MaxValue, TimeProvider.System, NullLogger.Instance);
        await using var machineScope = machine;
        var log = NodeLogs.Open(directory, machine, new ReplicationOptions { NodeId = identity.NodeId, ClusterNumber = identity.ClusterNumber, InitialMembers = [], DataDirectory = root }, NullLogger.Instance);
        await using var logScope = log;
        await log.InitializeAsync(cancellationToken);
        var (committed, last) = (log.LastCommittedEntryIndex, log.LastEntryIndex);
        var lastAvailable = withUncommitted ? last : committed;
        if (index > lastAvailable)
        {
            throw new DataDirectoryException($"index {index} does not exist yet: the last index is {lastAvailable}");
        }

        if (lastAvailable > committed)
        {
            _ = await log.CommitAsync(lastAvailable, cancellationToken);
        }

        await log.WaitForApplyAsync(lastAvailable, cancellationToken);
        return new OfflineState(
            identity.NodeId, identity.ClusterNumber, directory.LearnedClusterUid ?? "", oldest, committed, last,
            placement.Current);
    }
}
