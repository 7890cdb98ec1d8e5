using System.Buffers.Binary;
using DotNext.Net.Cluster;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Replication.Wal;

namespace Vectron.PlacementDriver.Replication.LegacyLog;

/// <summary>Reads and checks the files that DotNext's log would silently recreate if they were missing.</summary>
internal static class LogFiles
{
    /// <summary>The file that holds a format version, the commit index and the last index.</summary>
    public const string CheckpointFileName = "checkpoint";

    /// <summary>The file that holds a vote flag, the id of the member that this node voted for, and the term.</summary>
    public const string NodeStateFileName = "state";

    /// <summary>The checkpoint version that DotNext writes.</summary>
    public const uint CheckpointVersion = 1;

    /// <summary>Where the commit index begins in the checkpoint. The version comes before it.</summary>
    public const int CommitIndexOffset = sizeof(uint);

    /// <summary>Where the last index begins in the checkpoint.</summary>
    public const int LastIndexOffset = CommitIndexOffset + sizeof(long);

    /// <summary>The byte of the state file that is 1 if the node has voted, and 0 if it has not.</summary>
    public const int VoteFlagOffset = 0;

    /// <summary>Where the candidate's member id begins in the state file.</summary>
    public const int VoteOffset = VoteFlagOffset + 1;

    /// <summary>Where the term begins in the state file.</summary>
    public const int TermOffset = VoteOffset + MemberIdSize;

    /// <summary>The size of each file that holds the entries' contents.</summary>
    public const int DataPageSize = 1 << 20;

    private const int MetadataPageSize = 4096;
    private const int MemberIdSize = 28;
    private const int CheckpointSize = LastIndexOffset + sizeof(long);
    private const int NodeStateSize = TermOffset + sizeof(long);

    private const string MetadataFolderName = "metadata";
    private const string DataFolderName = "data";

    /// <summary>Whether entries were ever stored.</summary>
    public static bool HasEntries(string logPath)
    {
        var metadata = Path.Combine(logPath, MetadataFolderName);
        return Directory.Exists(metadata) && Directory.EnumerateFiles(metadata).Any();
    }

    /// <summary>Reads the newest term and this node's vote in it.</summary>
    public static LogVote ReadVote(string logPath)
    {
        var bytes = FileSizeLimit.NodeRecord.ReadBytes(Path.Combine(logPath, NodeStateFileName));
        var term = BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(TermOffset));
        var hasVoted = bytes[VoteFlagOffset] != 0;
        if (!hasVoted)
        {
            return new LogVote(term, Candidate: null);
        }

        var candidate = new ClusterMemberId(bytes.AsSpan(VoteOffset, MemberIdSize));
        return new LogVote(term, candidate);
    }

    /// <summary>Writes a checkpoint durably. The log must not be open.</summary>
    public static void WriteCheckpoint(string checkpointPath, long commitIndex, long lastIndex)
    {
        Span<byte> bytes = stackalloc byte[CheckpointSize];
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, CheckpointVersion);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[CommitIndexOffset..], commitIndex);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[LastIndexOffset..], lastIndex);
        DurableFile.Write(checkpointPath, bytes);
    }

    /// <summary>Throws when the log's checkpoint or state file is missing or truncated.</summary>
    /// <exception cref="DataDirectoryException">The message names the file.</exception>
    public static void ThrowIfIncomplete(string logPath)
    {
        ThrowIfMissingOrTruncated(Path.Combine(logPath, NodeStateFileName), NodeStateSize);
        ThrowIfMissingOrTruncated(Path.Combine(logPath, CheckpointFileName), CheckpointSize);
    }

    /// <summary>Fills truncated page files with zeros, so that their lost entries fail the check.</summary>
    /// <remarks>
    /// DotNext reads a page into memory that it has not cleared. That memory can hold another page, whose entries
    /// would pass, because an entry's hash does not cover its index.
    /// </remarks>
    public static void PadShortPages(string logPath)
    {
        PadFiles(Path.Combine(logPath, MetadataFolderName), MetadataPageSize);
        PadFiles(Path.Combine(logPath, DataFolderName), DataPageSize);
    }

    private static void PadFiles(string folder, int size)
    {
        foreach (var file in Directory.CreateDirectory(folder).GetFiles().Where(file => file.Length < size))
        {
            using var handle = File.OpenHandle(file.FullName, access: FileAccess.Write);
            RandomAccess.SetLength(handle, size);
        }
    }

    private static void ThrowIfMissingOrTruncated(string path, int size)
    {
        var file = new FileInfo(path);
        if (!file.Exists)
        {
            throw new DataDirectoryException(
                $"{path} is missing: the log would start empty and forget votes and acknowledged writes. " +
                $"Put the file back if you can. {DataDirectoryException.Advice}");
        }

        if (file.Length < size)
        {
            throw DataDirectoryException.CreateForDamage($"{path} is damaged: it has only {file.Length} of {size} bytes");
        }
    }
}
