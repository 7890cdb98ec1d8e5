using System.Buffers.Binary;
using DotNext.Net.Cluster;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.LegacyLog;

/// <summary>
/// Checks the log's checkpoint and state file before DotNext reads them. They are compared with the seal, which is a
/// checksummed copy of the same values (see <see cref="LogSeal"/>).
/// </summary>
internal static class LogCheck
{
    /// <summary>
    /// Checks both files and repairs the checkpoint. Throws if a file cannot be repaired.
    /// </summary>
    /// <remarks>
    /// <para>The checkpoint's last index is replaced with the seal's if the seal's is higher, or if the node stopped
    /// while replacing entries. Otherwise it is kept. A last index that is too high is detected later, when the entries
    /// are verified.</para>
    /// <para>The checkpoint's commit index is capped at the seal's commit index. That is harmless, because the leader
    /// sends the commit index again.</para>
    /// </remarks>
    /// <exception cref="DataDirectoryException">A file is damaged; the message names it.</exception>
    public static void Run(string logPath, LogSealRecord seal, ILogger logger)
    {
        CheckVote(Path.Combine(logPath, LogFiles.NodeStateFileName), seal);
        RepairCheckpoint(Path.Combine(logPath, LogFiles.CheckpointFileName), seal, logger);
    }

    private static void RepairCheckpoint(string path, LogSealRecord seal, ILogger logger)
    {
        var bytes = File.ReadAllBytes(path);
        var version = BinaryPrimitives.ReadUInt32LittleEndian(bytes);
        var commit = BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(sizeof(uint)));
        var last = BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(sizeof(uint) + sizeof(long)));
        if (version != LogFiles.CheckpointVersion)
        {
            throw DataDirectoryException.CreateForDamage($"{path} is damaged: it has version {version}, not {LogFiles.CheckpointVersion}");
        }

        // If the node stopped while it was replacing entries, drop the entries after seal.LastIndex, unless one of them
        // is committed. Such a commit means that IsReplacing is out of date: the node has since run the first release,
        // which never clears that flag.
        if (seal.IsReplacing && commit <= seal.LastIndex)
        {
            StorageLog.ReplacementInterrupted(logger, path, seal.LastIndex);
            last = seal.LastIndex;
        }
        else if (last < seal.LastIndex)
        {
            // The checkpoint is behind the seal. Log the repair, which is written below.
            StorageLog.CheckpointMended(logger, path, last, seal.LastIndex);
        }

        LogFiles.WriteCheckpoint(path, Math.Clamp(commit, 0, seal.CommitIndex), Math.Max(last, seal.LastIndex));
    }

    private static void CheckVote(string path, LogSealRecord seal)
    {
        if (!File.Exists(path))
        {
            // The file does not exist before the first start. On later starts, DataDirectory detects a missing file.
            return;
        }

        var bytes = File.ReadAllBytes(path);
        var vote = bytes.AsSpan(1, ClusterMemberId.Size);
        var term = BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(1 + ClusterMemberId.Size));

        // The first byte is 1 if the node has voted, and 0 if it has not.
        var mustHaveVote = term == seal.Term && !seal.Vote.IsEmpty;
        var hasSealedVote = bytes[0] != 0 && vote.SequenceEqual(seal.Vote.Span);
        var isVoteLost = mustHaveVote && !hasSealedVote;
        if (bytes[0] > 1 || term < seal.Term || isVoteLost)
        {
            throw new DataDirectoryException(
                $"{path} is damaged: it lacks this node's vote in term {seal.Term}, and voting again could " +
                $"elect a second leader. {DataDirectoryException.Advice}");
        }
    }
}
