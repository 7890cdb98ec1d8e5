using System.Buffers.Binary;
using Microsoft.Extensions.Logging.Abstractions;
using Vectron.PlacementDriver.Replication.LegacyLog;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.LegacyLog;

/// <summary>
/// The seal is a file that stores the legacy log's last index, commit index, term and vote. It holds two checksummed
/// records, so that one survives a torn write. Log files that contradict the seal are repaired or refused. In these
/// tests, "replacement" means that a new leader overwrites uncommitted entries.
/// </summary>
public sealed class LogSealTests : IDisposable
{
    private static readonly LogSealRecord Empty = new(0, LastIndex: 0, CommitIndex: 0, Term: 0, Vote: default);

    private readonly TestFolder folder = new();

    public LogSealTests() => WriteStateFile(term: 0, hasVoted: false, candidate: 0);

    private string SealPath => Path.Combine(folder.Path, "log.seal");

    private string CheckpointPath => Path.Combine(folder.Path, LogFiles.CheckpointFileName);

    private string StatePath => Path.Combine(folder.Path, LogFiles.NodeStateFileName);

    public void Dispose() => folder.Dispose();

    [Theory]
    [InlineData(4, 3, 10)]
    [InlineData(4, 5, 11)]
    public void ReadNewest_ReturnsTheRecordWithTheHigherSequence(long first, long second, long lastIndex)
    {
        LegacyDirectory.WriteSeal(
            SealPath,
            Empty with { Sequence = first, LastIndex = 10 },
            Empty with { Sequence = second, LastIndex = 11 });

        LogSealRecord.ReadNewest(SealPath).LastIndex.Should().Be(lastIndex);
    }

    [Theory]
    [InlineData(0, 11)]
    [InlineData(4096, 10)]
    public void ReadNewest_WithOneRecordTorn_ReturnsTheOtherRecord(int recordOffset, long lastIndex)
    {
        LegacyDirectory.WriteSeal(SealPath, Empty with { LastIndex = 10 }, Empty with { Sequence = 1, LastIndex = 11 });
        FlipBit(SealPath, recordOffset + 20);

        LogSealRecord.ReadNewest(SealPath).LastIndex.Should().Be(lastIndex);
    }

    [Fact]
    public void ReadNewest_WithBothRecordsTorn_ThrowsWithTheFileName()
    {
        LegacyDirectory.WriteSeal(SealPath, Empty, Empty);
        FlipBit(SealPath, 20);
        FlipBit(SealPath, 4096 + 20);

        var act = () => LogSealRecord.ReadNewest(SealPath);

        act.Should().Throw<DataDirectoryException>().WithMessage($"{SealPath} is damaged*");
    }

    [Fact]
    public void LogCheck_CheckpointBehindTheSeal_RepairsTheCheckpoint()
    {
        LogFiles.WriteCheckpoint(CheckpointPath, commitIndex: 3, lastIndex: 5);

        LogCheck.CheckAndRepair(
            folder.Path, Empty with { LastIndex = 9, CommitIndex = 7 }, NullLogger.Instance);

        ReadCheckpoint().Should().Be((3, 9));
    }

    [Fact]
    public void LogCheck_AfterAnInterruptedReplacement_TruncatesTheReplacedEntries()
    {
        LogFiles.WriteCheckpoint(CheckpointPath, commitIndex: 3, lastIndex: 9);

        LogCheck.CheckAndRepair(
            folder.Path,
            Empty with { LastIndex = 5, CommitIndex = 3, IsReplacing = true },
            NullLogger.Instance);

        ReadCheckpoint().Should().Be((3, 5));
    }

    // The node was downgraded to the driver's first release while IsReplacing was set, and then committed more entries.
    // That release does not flush the seal. So after a power failure, both seal records may still have the flag set.
    [Fact]
    public void LogCheck_EntriesCommittedAfterADowngradeDuringAReplacement_KeepsThoseEntries()
    {
        LogFiles.WriteCheckpoint(CheckpointPath, commitIndex: 8, lastIndex: 9);

        LogCheck.CheckAndRepair(
            folder.Path,
            Empty with { LastIndex = 5, CommitIndex = 3, IsReplacing = true },
            NullLogger.Instance);

        ReadCheckpoint().Should().Be((3, 9));
    }

    [Fact]
    public void LogCheck_CheckpointCommitIndexAheadOfTheSeal_LowersTheCommitIndex()
    {
        LogFiles.WriteCheckpoint(CheckpointPath, commitIndex: 9, lastIndex: 9);

        LogCheck.CheckAndRepair(
            folder.Path, Empty with { LastIndex = 9, CommitIndex = 7 }, NullLogger.Instance);

        ReadCheckpoint().Should().Be((7, 9));
    }

    [Fact]
    public void LogCheck_CheckpointWithAnUnknownVersion_ThrowsWithTheFileName()
    {
        LogFiles.WriteCheckpoint(CheckpointPath, commitIndex: 0, lastIndex: 0);
        FlipBit(CheckpointPath, 0);

        var act = () => LogCheck.CheckAndRepair(folder.Path, Empty, NullLogger.Instance);

        act.Should().Throw<DataDirectoryException>().WithMessage($"{CheckpointPath} is damaged*");
    }

    [Theory]
    [InlineData(4, true, 1, "the state file has an earlier term")]
    [InlineData(5, false, 1, "the state file has no vote")]
    [InlineData(5, true, 2, "the state file has a vote for another candidate")]
    public void LogCheck_StateFileLacksTheSealedVote_ThrowsWithTheFileName(long term, bool hasVoted, byte candidate, string because)
    {
        LogFiles.WriteCheckpoint(CheckpointPath, commitIndex: 0, lastIndex: 0);
        WriteStateFile(term, hasVoted, candidate);
        var seal = Empty with { Term = 5, Vote = Enumerable.Repeat((byte)1, 28).ToArray() };

        var act = () => LogCheck.CheckAndRepair(folder.Path, seal, NullLogger.Instance);

        act.Should().Throw<DataDirectoryException>(because).WithMessage($"{StatePath} is damaged*");
    }

    [Theory]
    [InlineData(5, 1)]
    [InlineData(6, 2)]
    public void LogCheck_StateFileHasTheSealedVoteOrALaterTerm_Succeeds(long term, byte candidate)
    {
        LogFiles.WriteCheckpoint(CheckpointPath, commitIndex: 0, lastIndex: 0);
        WriteStateFile(term, hasVoted: true, candidate);
        var seal = Empty with { Term = 5, Vote = Enumerable.Repeat((byte)1, 28).ToArray() };

        var act = () => LogCheck.CheckAndRepair(folder.Path, seal, NullLogger.Instance);

        act.Should().NotThrow();
    }

    private static void FlipBit(string path, int position)
    {
        var bytes = File.ReadAllBytes(path);
        bytes[position] ^= 1;
        File.WriteAllBytes(path, bytes);
    }

    private (long Commit, long Last) ReadCheckpoint()
    {
        var bytes = File.ReadAllBytes(CheckpointPath);
        return (BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(4)), BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(12)));
    }

    private void WriteStateFile(long term, bool hasVoted, byte candidate)
    {
        var bytes = new byte[1 + 28 + 8];
        bytes[0] = hasVoted ? (byte)1 : (byte)0;
        bytes.AsSpan(1, 28).Fill(candidate);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(29), term);
        File.WriteAllBytes(StatePath, bytes);
    }
}
