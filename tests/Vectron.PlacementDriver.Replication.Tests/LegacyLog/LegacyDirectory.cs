using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Microsoft.Extensions.Logging.Abstractions;
using Vectron.PlacementDriver.Replication.LegacyLog;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.LegacyLog;

/// <summary>Writes node 1's data directory as the first release did. Compatibility.Tests has real ones.</summary>
internal static class LegacyDirectory
{
    private const int SealSlotSize = 4096;

    /// <summary>Creates entries of term 1 that set "key0" to "0", "key1" to "1", and so on.</summary>
    public static BinaryLogEntry[] CreateEntries(int count) =>
    [
        .. Enumerable.Range(0, count)
            .Select(i => new BinaryLogEntry { Term = 1, Content = Encoding.UTF8.GetBytes($"key{i}={i}") }),
    ];

    /// <summary>Writes the directory. The node is in the last entry's term.</summary>
    /// <param name="root">The parent of the node's folder.</param>
    /// <param name="entries">The log.</param>
    /// <param name="commitIndex">The last committed entry; null for all.</param>
    /// <param name="snapshotIndex">The last entry of a snapshot; 0 for no snapshot.</param>
    /// <param name="vote">The candidate that got the node's vote.</param>
    public static async Task WriteAsync(
        string root, BinaryLogEntry[] entries, long? commitIndex = null, int snapshotIndex = 0,
        ClusterMemberId? vote = null)
    {
        using var directory = DataDirectory.Open(root, 7, 1);
        var term = entries[^1].Term;
        var options = LegacyLogReader.CreateOptions(directory.LegacyLogPath);
        await using (var log = new WriteAheadLog(options, IStateMachine.CreateNoOp(long.MaxValue)))
        {
            await ((IPersistentState)log).UpdateTermAsync(term, resetLastVote: true);
            if (vote is { } candidate)
            {
                await ((IPersistentState)log).UpdateVotedForAsync(candidate);
            }

            foreach (var entry in entries)
            {
                _ = await log.AppendAsync(entry);
            }

            _ = await log.CommitAsync(entries.Length);
            await log.FlushAsync();
        }

        var seal = new LogSealRecord(Sequence: 2, entries.Length, commitIndex ?? entries.Length, term, Vote: default);
        var checkpointPath = Path.Combine(directory.LegacyLogPath, LogFiles.CheckpointFileName);
        LogFiles.WriteCheckpoint(checkpointPath, seal.CommitIndex, seal.LastIndex);
        WriteSeal(directory.SealPath, seal, seal with { Sequence = 1 });
        if (snapshotIndex > 0)
        {
            SaveSnapshot(directory, entries[..snapshotIndex]);
        }

        directory.UpdateMarker(hasMembers: false);
    }

    public static void WriteSeal(string path, LogSealRecord first, LogSealRecord second)
    {
        var content = new byte[2 * SealSlotSize];
        Encode(first).CopyTo(content, 0);
        Encode(second).CopyTo(content, SealSlotSize);
        File.WriteAllBytes(path, content);
    }

    public static byte[] Encode(LogSealRecord record)
    {
        var bytes = new byte[LogSealRecord.Size];
        "VDSEAL01"u8.CopyTo(bytes);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(8), record.Sequence);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(16), record.LastIndex);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(24), record.CommitIndex);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(32), record.Term);
        bytes[40] = record.Vote.IsEmpty ? (byte)0 : (byte)1;
        record.Vote.Span.CopyTo(bytes.AsSpan(41));
        bytes[69] = record.IsReplacing ? (byte)1 : (byte)0;
        _ = SHA256.HashData(bytes.AsSpan(0, 72), bytes.AsSpan(72));
        return bytes;
    }

    private static void SaveSnapshot(DataDirectory directory, BinaryLogEntry[] entries)
    {
        var state = new KeyValueState();
        foreach (var (position, entry) in entries.Index())
        {
            state.Apply(new AppliedEntry(position + 1, entry.Term, new(entry.Content), null));
        }

        new SnapshotStore(directory.SnapshotPath, NullLogger.Instance)
            .Save(state.Capture(), entries.Length, entries[^1].Term);
    }
}
