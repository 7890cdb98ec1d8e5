using System.Buffers.Binary;
using DotNext.Net.Cluster;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.LegacyLog;

/// <summary>
/// Checks two files before DotNext reads them: the checkpoint (commit index and last index) and the state file (term
/// and vote). They are compared with the <see cref="LogSealRecord"/>, which has a checksum.
/// </summary>
internal static class LogCheck
{
    /// <summary>
    /// Checks both files and repairs the checkpoint. Throws if a file cannot be repaired.
    /// </summary>
    /// <exception cref="DataDirectoryException">A file is damaged; the message names it.</exception>
    public static void CheckAndRepair(string logPath, LogSealRecord seal, ILogger logger)
    {
        CheckVote(Path.Combine(logPath, LogFiles.NodeStateFileName), seal);
        RepairCheckpoint(Path.Combine(logPath, LogFiles.CheckpointFileName), seal, logger);
    }

    private static void CheckVote(string path, LogSealRecord seal)
    {
        var bytes = FileSizeLimit.NodeRecord.ReadBytes(path);
        var voteFlag = bytes[LogFiles.VoteFlagOffset];
        var vote = bytes.AsSpan(LogFiles.VoteOffset, ClusterMemberId.Size);
        var term = BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(LogFiles.TermOffset));

        var isFlagInvalid = voteFlag is not (0 or 1);

        // The file may have a newer term than the seal. In the same term, it must have the vote that the seal has.
        var hasVoted = voteFlag != 0;
        var sealHasVoteForTerm = term == seal.Term && !seal.Vote.IsEmpty;
        var fileHasSameVote = hasVoted && vote.SequenceEqual(seal.Vote.Span);
        var isVoteLost = sealHasVoteForTerm && !fileHasSameVote;
        if (isFlagInvalid || term < seal.Term || isVoteLost)
        {
            throw new DataDirectoryException(
                $"{path} is damaged: it lacks this node's vote in term {seal.Term}, and voting again could " +
                $"elect a second leader. {DataDirectoryException.Advice}");
        }
    }

    private static void RepairCheckpoint(string path, LogSealRecord seal, ILogger logger)
    {
        var bytes = FileSizeLimit.NodeRecord.ReadBytes(path);
        var version = BinaryPrimitives.ReadUInt32LittleEndian(bytes);
        var commitIndex = BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(LogFiles.CommitIndexOffset));
        var lastIndex = BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(LogFiles.LastIndexOffset));
        if (version != LogFiles.CheckpointVersion)
        {
            throw DataDirectoryException.CreateForDamage(
                $"{path} is damaged: it has version {version}, not {LogFiles.CheckpointVersion}");
        }

        var repairedLastIndex = ChooseLastIndex(path, commitIndex, lastIndex, seal, logger);

        // Lowering the commit index is harmless, because the leader sends it again.
        var repairedCommitIndex = Math.Clamp(commitIndex, 0, seal.CommitIndex);
        LogFiles.WriteCheckpoint(path, repairedCommitIndex, repairedLastIndex);
    }

    /// <summary>Chooses the log's last index, and logs a repair.</summary>
    /// <remarks>
    /// A follower replaces its uncommitted entries if they conflict with the leader's. While it does, the seal has
    /// <c>IsReplacing</c> set, and <c>seal.LastIndex</c> is the last entry that stays. The driver's first release never
    /// clears <c>IsReplacing</c>, so after a downgrade, a commit beyond that entry shows that the replacement is over.
    /// </remarks>
    private static long ChooseLastIndex(string path, long commit, long last, LogSealRecord seal, ILogger logger)
    {
        if (seal.IsReplacing && commit <= seal.LastIndex)
        {
            // The node stopped during the replacement. Old and new entries may be mixed, so both are dropped.
            StorageLog.ReplacementInterrupted(logger, path, seal.LastIndex);
            return seal.LastIndex;
        }

        if (last < seal.LastIndex)
        {
            StorageLog.CheckpointMended(logger, path, last, seal.LastIndex);
        }

        // A last index that is too high is detected later, when the entries are verified.
        return Math.Max(last, seal.LastIndex);
    }
}
