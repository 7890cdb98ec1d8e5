using System.Buffers.Binary;
using Microsoft.Extensions.Logging.Abstractions;
using Vectron.PlacementDriver.Replication.LegacyLog;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.LegacyLog;

/// <summary>
/// The seal survives torn writes, and the log's files are repaired or refused when they contradict it.
/// </summary>
public sealed class LogSealTests : IDisposable
{
    private readonly TestFolder folder = new();

    private string SealPath => Path.Combine(folder.Path, "log.seal");

    private string CheckpointPath => Path.Combine(folder.Path, LogFiles.Checkpoint);

    private string StatePath => Path.Combine(folder.Path, LogFiles.NodeState);

    public void Dispose() => folder.Dispose();

    [Fact]
    public void Open_Again_ReturnsTheNewestRecord()
    {
        var candidate = PeerIdentity.ToMemberId(3, Guid.NewGuid());
        using (var seal = LogSeal.Open(SealPath))
        {
            seal.Reach(10, 8, 2, since: 0);
            seal.Vote(3, candidate);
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
            seal.Reach(10, 8, 2, since: 0);
            seal.Reach(11, 8, 2, since: 0);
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
            seal.Reach(5, 1, 1, since: 0);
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
    public void Reach_WithAnIndexFromBeforeAReplacement_IgnoresThatIndex()
    {
        using var seal = LogSeal.Open(SealPath);
        var before = seal.Replacements;
        seal.BeginReplacement(1);
        seal.EndReplacement(3);

        seal.Reach(5, 1, 2, before);

        seal.Current.Should().BeEquivalentTo(new { LastIndex = 3, CommitIndex = 1, Term = 2 });
    }

    // A test cannot cut the power, so check that the file is opened for write-through; see proc_pid_fdinfo(5).
    [SkippableFact]
    public void Replacement_IsWrittenThrough()
    {
        Skip.IfNot(OperatingSystem.IsLinux(), "only Linux shows the flags of an open file");
        using var seal = LogSeal.Open(SealPath);

        var flags = Directory.EnumerateFileSystemEntries("/proc/self/fd")
            .Where(link => new FileInfo(link).LinkTarget == SealPath)
            .Select(link => File.ReadLines($"/proc/self/fdinfo/{Path.GetFileName(link)}").Single(line => line.StartsWith("flags:", StringComparison.Ordinal)))
            .Select(line => Convert.ToInt32(line["flags:".Length..].Trim(), 8));

        const int synchronous = 0x101000; // O_SYNC
        flags.Should().Contain(value => (value & synchronous) == synchronous);
    }

    [Fact]
    public void Open_WithBothRecordsTorn_IsRefusedNamingTheFile()
    {
        LogSeal.Open(SealPath).Dispose();
        FlipBit(SealPath, 20);

        var act = () => LogSeal.Open(SealPath);

        act.Should().Throw<DataDirectoryException>().WithMessage($"{SealPath} is damaged*");
    }

    [Fact]
    public void Run_CheckpointBehindTheSeal_IsRepaired()
    {
        LogFiles.WriteCheckpoint(CheckpointPath, commitIndex: 3, lastIndex: 5);

        LogCheck.Run(folder.Path, LogSealRecord.Empty with { LastIndex = 9, CommitIndex = 7 }, NullLogger.Instance);

        ReadCheckpoint().Should().Be((3, 9));
    }

    [Fact]
    public void Run_AfterAnInterruptedReplacement_TruncatesTheReplacedEntries()
    {
        LogFiles.WriteCheckpoint(CheckpointPath, commitIndex: 3, lastIndex: 9);

        LogCheck.Run(folder.Path, LogSealRecord.Empty with { LastIndex = 5, CommitIndex = 3, IsReplacing = true }, NullLogger.Instance);

        ReadCheckpoint().Should().Be((3, 5));
    }

    // Both records may still have the IsReplacing flag after a power failure, because the first release does not flush
    // them.
    [Fact]
    public void Run_WhenTheFirstReleaseRanAfterAReplacement_KeepsItsEntries()
    {
        LogFiles.WriteCheckpoint(CheckpointPath, commitIndex: 8, lastIndex: 9);

        LogCheck.Run(folder.Path, LogSealRecord.Empty with { LastIndex = 5, CommitIndex = 3, IsReplacing = true }, NullLogger.Instance);

        ReadCheckpoint().Should().Be((3, 9));
    }

    [Fact]
    public void Run_CheckpointThatCommitsTooMuch_IsLowered()
    {
        LogFiles.WriteCheckpoint(CheckpointPath, commitIndex: 9, lastIndex: 9);

        LogCheck.Run(folder.Path, LogSealRecord.Empty with { LastIndex = 9, CommitIndex = 7 }, NullLogger.Instance);

        ReadCheckpoint().Should().Be((7, 9));
    }

    [Fact]
    public void Run_CheckpointOfAnotherVersion_IsRefusedNamingTheFile()
    {
        LogFiles.WriteCheckpoint(CheckpointPath, commitIndex: 0, lastIndex: 0);
        FlipBit(CheckpointPath, 0);

        var act = () => LogCheck.Run(folder.Path, LogSealRecord.Empty, NullLogger.Instance);

        act.Should().Throw<DataDirectoryException>().WithMessage($"{CheckpointPath} is damaged*");
    }

    [Theory]
    [InlineData(4, true, 1, "an earlier term")]
    [InlineData(5, false, 1, "no vote")]
    [InlineData(5, true, 2, "another vote")]
    public void Run_StateThatForgetsAVote_IsRefusedNamingTheFile(long term, bool voted, byte candidate, string what)
    {
        LogFiles.WriteCheckpoint(CheckpointPath, commitIndex: 0, lastIndex: 0);
        WriteState(term, voted, candidate);
        var seal = LogSealRecord.Empty with { Term = 5, Vote = Enumerable.Repeat((byte)1, 28).ToArray() };

        var act = () => LogCheck.Run(folder.Path, seal, NullLogger.Instance);

        act.Should().Throw<DataDirectoryException>(what).WithMessage($"{StatePath} is damaged*");
    }

    [Theory]
    [InlineData(5, 1)]
    [InlineData(6, 2)]
    public void Run_StateWithTheVoteOrALaterTerm_IsAccepted(long term, byte candidate)
    {
        LogFiles.WriteCheckpoint(CheckpointPath, commitIndex: 0, lastIndex: 0);
        WriteState(term, voted: true, candidate);
        var seal = LogSealRecord.Empty with { Term = 5, Vote = Enumerable.Repeat((byte)1, 28).ToArray() };

        var act = () => LogCheck.Run(folder.Path, seal, NullLogger.Instance);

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

    private void WriteState(long term, bool voted, byte candidate)
    {
        var bytes = new byte[1 + 28 + 8];
        bytes[0] = voted ? (byte)1 : (byte)0;
        bytes.AsSpan(1, 28).Fill(candidate);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(29), term);
        File.WriteAllBytes(StatePath, bytes);
    }
}
