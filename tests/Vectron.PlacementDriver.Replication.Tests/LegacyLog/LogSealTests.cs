using System.Buffers.Binary;
using Microsoft.Extensions.Logging.Abstractions;
using Vectron.PlacementDriver.Replication.LegacyLog;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.LegacyLog;

/// <summary>
/// The seal is a file that stores the legacy log's last index, commit index, term and vote. It holds two checksummed
/// records, so that one survives a torn write. Log files that contradict the seal are repaired or refused. In these
/// tests, "replacement" means that a new leader overwrites uncommitted entries.
/// </summary>
public sealed class LogSealTests : IDisposable
{
    private readonly TestFolder folder = new();

    private string SealPath => Path.Combine(folder.Path, "log.seal");

    private string CheckpointPath => Path.Combine(folder.Path, LogFiles.CheckpointFileName);

    private string StatePath => Path.Combine(folder.Path, LogFiles.NodeStateFileName);

    public void Dispose() => folder.Dispose();

    [Fact]
    public void Open_ExistingSeal_ReturnsTheNewestRecord()
    {
        var candidate = PeerIdentity.ToMemberId(3, Guid.NewGuid());
        using (var seal = LogSeal.Open(SealPath))
        {
            seal.Advance(10, 8, 2, expectedReplacementCount: 0);
            seal.RecordVote(3, candidate);
            seal.BeginReplacement(9);
        }

        using var reopened = LogSeal.Open(SealPath);

        reopened.Current.Should().BeEquivalentTo(new { LastIndex = 9, CommitIndex = 8, Term = 3, IsReplacing = true });
        reopened.Current.Vote.Length.Should().Be(28);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(4096)]
    public void Open_WithOneRecordTorn_ReturnsTheOtherRecord(int recordOffset)
    {
        using (var seal = LogSeal.Open(SealPath))
        {
            seal.Advance(10, 8, 2, expectedReplacementCount: 0);
            seal.Advance(11, 8, 2, expectedReplacementCount: 0);
        }

        FlipBit(SealPath, recordOffset + 20);

        using var reopened = LogSeal.Open(SealPath);
        reopened.Current.LastIndex.Should().BeInRange(10, 11);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(4096)]
    public void Open_WithOneRecordLostDuringAReplacement_ExcludesTheReplacedEntries(int recordOffset)
    {
        using (var seal = LogSeal.Open(SealPath))
        {
            seal.Advance(5, 1, 1, expectedReplacementCount: 0);
            seal.BeginReplacement(1);
        }

        FlipBit(SealPath, recordOffset + 20);

        using var reopened = LogSeal.Open(SealPath);
        reopened.Current.Should().BeEquivalentTo(new { LastIndex = 1, IsReplacing = true });
    }

    [Theory]
    [InlineData(0)]
    [InlineData(4096)]
    public void Open_WithOneRecordLostAfterAReplacement_TruncatesNothing(int recordOffset)
    {
        using (var seal = LogSeal.Open(SealPath))
        {
            seal.BeginReplacement(1);
            seal.EndReplacement(3);
        }

        FlipBit(SealPath, recordOffset + 20);

        using var reopened = LogSeal.Open(SealPath);
        reopened.Current.Should().BeEquivalentTo(new { LastIndex = 3, IsReplacing = false });
    }

    [Fact]
    public void Advance_WithAnIndexFromBeforeAReplacement_IgnoresThatIndex()
    {
        using var seal = LogSeal.Open(SealPath);
        var earlierReplacementCount = seal.ReplacementCount;
        seal.BeginReplacement(1);
        seal.EndReplacement(3);

        seal.Advance(5, 1, 2, earlierReplacementCount);

        seal.Current.Should().BeEquivalentTo(new { LastIndex = 3, CommitIndex = 1, Term = 2 });
    }

    // A test cannot cut the power, so check that the file is opened for write-through; see proc_pid_fdinfo(5).
    [SkippableFact]
    public void Open_OnLinux_OpensTheFileForWriteThrough()
    {
        Skip.IfNot(OperatingSystem.IsLinux(), "only Linux shows the flags of an open file");
        using var seal = LogSeal.Open(SealPath);

        var flags = Directory.EnumerateFileSystemEntries("/proc/self/fd")
            .Where(link => new FileInfo(link).LinkTarget == SealPath)
            .Select(link => File.ReadLines($"/proc/self/fdinfo/{Path.GetFileName(link)}").Single(line => line.StartsWith("flags:", StringComparison.Ordinal)))
            .Select(line => Convert.ToInt32(line["flags:".Length..].Trim(), 8));

        const int syncFlag = 0x101000; // O_SYNC
        flags.Should().Contain(value => (value & syncFlag) == syncFlag);
    }

    [Fact]
    public void Open_WithBothRecordsTorn_ThrowsWithTheFileName()
    {
        LogSeal.Open(SealPath).Dispose();
        FlipBit(SealPath, 20);

        var act = () => LogSeal.Open(SealPath);

        act.Should().Throw<DataDirectoryException>().WithMessage($"{SealPath} is damaged*");
    }

    [Fact]
    public void LogCheck_CheckpointBehindTheSeal_RepairsTheCheckpoint()
    {
        LogFiles.WriteCheckpoint(CheckpointPath, commitIndex: 3, lastIndex: 5);

        LogCheck.CheckAndRepair(
            folder.Path, LogSealRecord.Empty with { LastIndex = 9, CommitIndex = 7 }, NullLogger.Instance);

        ReadCheckpoint().Should().Be((3, 9));
    }

    [Fact]
    public void LogCheck_AfterAnInterruptedReplacement_TruncatesTheReplacedEntries()
    {
        LogFiles.WriteCheckpoint(CheckpointPath, commitIndex: 3, lastIndex: 9);

        LogCheck.CheckAndRepair(
            folder.Path,
            LogSealRecord.Empty with { LastIndex = 5, CommitIndex = 3, IsReplacing = true },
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
            LogSealRecord.Empty with { LastIndex = 5, CommitIndex = 3, IsReplacing = true },
            NullLogger.Instance);

        ReadCheckpoint().Should().Be((3, 9));
    }

    [Fact]
    public void LogCheck_CheckpointCommitIndexAheadOfTheSeal_LowersTheCommitIndex()
    {
        LogFiles.WriteCheckpoint(CheckpointPath, commitIndex: 9, lastIndex: 9);

        LogCheck.CheckAndRepair(
            folder.Path, LogSealRecord.Empty with { LastIndex = 9, CommitIndex = 7 }, NullLogger.Instance);

        ReadCheckpoint().Should().Be((7, 9));
    }

    [Fact]
    public void LogCheck_CheckpointWithAnUnknownVersion_ThrowsWithTheFileName()
    {
        LogFiles.WriteCheckpoint(CheckpointPath, commitIndex: 0, lastIndex: 0);
        FlipBit(CheckpointPath, 0);

        var act = () => LogCheck.CheckAndRepair(folder.Path, LogSealRecord.Empty, NullLogger.Instance);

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
        var seal = LogSealRecord.Empty with { Term = 5, Vote = Enumerable.Repeat((byte)1, 28).ToArray() };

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
        var seal = LogSealRecord.Empty with { Term = 5, Vote = Enumerable.Repeat((byte)1, 28).ToArray() };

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
