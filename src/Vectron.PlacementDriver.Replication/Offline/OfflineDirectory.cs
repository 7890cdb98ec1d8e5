using Microsoft.Extensions.Logging.Abstractions;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.StateMachine.Commands;

namespace Vectron.PlacementDriver.Replication.Offline;

/// <summary>
/// Reads the data directory of a node that is not running. It works on a copy, because opening a log modifies its
/// files, and the original directory must stay unchanged.
/// </summary>
public static class OfflineDirectory
{
    private const string IdentityFileName = "identity.json";

    /// <summary>Replays the log in a data directory up to an index, and returns the resulting state.</summary>
    /// <param name="path">The folder <c>node-&lt;id&gt;</c>, or a parent folder that contains only one such folder.</param>
    /// <param name="index">The last entry to apply; null for the last one that the node knew to be committed.</param>
    /// <param name="withUncommitted">
    /// Whether to include entries that the node did not know to be committed. They may or may not have been acknowledged.
    /// </param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <param name="onEntryApplied">Called in order with the index and the commands of each applied entry; may be null.</param>
    /// <exception cref="DataDirectoryException">The directory is in use, incomplete or damaged, or does not hold that index.</exception>
    public static async Task<OfflineState> ReadAsync(
        string path, long? index, bool withUncommitted, CancellationToken cancellationToken, Action<long, CommandBatch>? onEntryApplied = null)
    {
        var directory = FindNodeDirectory(path);
        var identity = DataDirectory.ReadIdentity(directory);
        var tempDirectory = CreateTempDirectory();

        // The source directory may have any name, but DataDirectory expects a directory that is named after the node
        // id.
        var copyPath = DataDirectory.GetNodePath(tempDirectory, identity.NodeId);
        try
        {
            using (DirectoryLock.AcquireForReading(directory))
            {
                await Task.Run(() => CopyDirectory(directory, copyPath, cancellationToken), cancellationToken);
            }

            // Delete the quarantine file from the copy, because a directory with that file cannot be opened. The file
            // marks a state that differed from the majority's, and the operator may still read such a state.
            var quarantinePath = Path.Combine(copyPath, DataDirectory.QuarantineFileName);
            var isQuarantined = File.Exists(quarantinePath);
            File.Delete(quarantinePath);

            var state = await ReplayAsync(
                tempDirectory, identity, index, withUncommitted, onEntryApplied, cancellationToken);
            return state with { IsQuarantined = isQuarantined };
        }
        catch (DataDirectoryException e) when (e.Message.Contains(copyPath, StringComparison.Ordinal))
        {
            // The message must name the operator's directory, not the temporary copy.
            throw new DataDirectoryException(e.Message.Replace(copyPath, directory, StringComparison.Ordinal), e);
        }
        finally
        {
            Directory.Delete(tempDirectory, recursive: true);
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
        if (File.Exists(Path.Combine(fullPath, IdentityFileName)))
        {
            return fullPath;
        }

        if (!Directory.Exists(fullPath))
        {
            var problem = File.Exists(fullPath) ? "is not a directory" : "does not exist";
            throw new DataDirectoryException($"{path} {problem}");
        }

        var nodeDirectories = Directory.GetDirectories(fullPath, "node-*")
            .Where(folder => File.Exists(Path.Combine(folder, IdentityFileName)))
            .ToArray();
        if (nodeDirectories.Length == 0)
        {
            throw new DataDirectoryException($"{path} is not a node's data directory: {IdentityFileName} is missing");
        }

        if (nodeDirectories.Length > 1)
        {
            var choices = string.Join(", ", nodeDirectories.Order(StringComparer.Ordinal));
            throw new DataDirectoryException($"{path} holds {nodeDirectories.Length} nodes: specify one of {choices}");
        }

        return nodeDirectories[0];
    }

    private static void CopyDirectory(string sourceDirectory, string targetDirectory, CancellationToken cancellationToken)
    {
        foreach (var file in NodeFiles.GetAll(sourceDirectory))
        {
            cancellationToken.ThrowIfCancellationRequested();
            var targetFile = Path.Combine(targetDirectory, Path.GetRelativePath(sourceDirectory, file));
            _ = Directory.CreateDirectory(Path.GetDirectoryName(targetFile)!);
            File.Copy(file, targetFile);
            File.SetAttributes(targetFile, FileAttributes.Normal); // The original may be read-only.
        }
    }

    private static async Task<OfflineState> ReplayAsync(
        string root, DirectoryIdentity identity, long? requestedIndex, bool withUncommitted,
        Action<long, CommandBatch>? onEntryApplied, CancellationToken cancellationToken)
    {
        // No other process knows this copy, so it needs no lock.
        using var directory = DataDirectory.Open(root, identity.ClusterNumber, identity.NodeId, allowsUnlocked: true);
        using var members = new MemberListStore(directory, NullLogger.Instance);
        var snapshots = new SnapshotStore(directory.SnapshotPath, NullLogger.Instance);
        var oldestIndex = snapshots.Current?.Index ?? 0;
        if (requestedIndex.HasValue && requestedIndex.Value < oldestIndex)
        {
            throw new DataDirectoryException(
                $"the state at index {requestedIndex} is no longer available: "
                + $"the oldest state is at index {oldestIndex}");
        }

        // The whole log is replayed, but PointInTimePlacement stops changing its state after the requested index.
        var lastIndexToApply = requestedIndex ?? long.MaxValue;
        var placement = new PointInTimePlacement(lastIndexToApply, onEntryApplied);
        await using var stateMachine = new ReplicatedStateMachine(
            placement, snapshots, members, snapshotInterval: long.MaxValue, TimeProvider.System, NullLogger.Instance);
        var options = CreateOptions(root, identity);
        await using var log = NodeLogFactory.Open(directory, stateMachine, options, NullLogger.Instance);
        await log.InitializeAsync(cancellationToken);

        var commitIndex = log.LastCommittedEntryIndex;
        var lastIndex = log.LastEntryIndex;
        var lastAvailableIndex = withUncommitted ? lastIndex : commitIndex;
        if (requestedIndex.HasValue && requestedIndex.Value > lastAvailableIndex)
        {
            throw new DataDirectoryException(
                $"index {requestedIndex} does not exist yet: the last index is {lastAvailableIndex}");
        }

        if (lastAvailableIndex > commitIndex)
        {
            // The log applies only committed entries, so commit the remaining entries in this copy.
            _ = await log.CommitAsync(lastAvailableIndex, cancellationToken);
        }

        await log.WaitForApplyAsync(lastAvailableIndex, cancellationToken);
        var clusterUid = directory.BoundClusterUid ?? "";
        return new OfflineState(
            identity.NodeId, identity.ClusterNumber, clusterUid, oldestIndex, commitIndex, lastIndex,
            placement.Current);
    }

    private static ReplicationOptions CreateOptions(string root, DirectoryIdentity identity) => new()
    {
        NodeId = identity.NodeId,
        ClusterNumber = identity.ClusterNumber,
        InitialMembers = [],
        DataDirectory = root,
    };
}
