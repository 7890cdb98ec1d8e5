using System.Buffers;
using DotNext.Net.Cluster;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Replication.Wal;

namespace Vectron.PlacementDriver.Fuzzing;

/// <summary>The fuzz target for the frames of the segment log, and for the records in them.</summary>
internal static class LogFrameTarget
{
    private const long Position = 4096;

    /// <summary>Returns a frame with each kind of record. Its last entry overwrites the one before it.</summary>
    public static byte[] CreateSeed()
    {
        var frame = LogFrame.Create();
        LogRecords.Write(frame, new SegmentStart(BaseIndex: 7, BaseTerm: 2, new LogVote(2, Candidate: null)));
        LogRecords.Write(frame, new LogVote(3, default(ClusterMemberId)));
        LogRecords.Write(frame, 8, new LogEntry("members"u8.ToArray()) { Term = 3, IsConfiguration = true });
        LogRecords.Write(frame, 9, new LogEntry("a=1"u8.ToArray()) { Term = 3, CommandId = 1 });
        LogRecords.Write(frame, 9, new LogEntry(default) { Term = 4 });
        var bytes = frame.WrittenSpan.ToArray();
        LogFrame.WriteHeader(bytes, Position);
        return bytes;
    }

    /// <summary>Reads a frame. Whatever is accepted must survive a round trip unchanged.</summary>
    public static void Read(byte[] frame)
    {
        _ = LogFrame.GetValidFrameSize(frame, Position);
        _ = LogFrame.ContainsLaterFrame(frame, Position);

        // Read the records even if the hash is wrong, so that the input reaches the parser.
        var log = new LogContent();
        try
        {
            LogRecords.Read(frame.AsMemory(Math.Min(LogFrame.HeaderSize, frame.Length)), Position + LogFrame.HeaderSize, log);
        }
        catch (DataDirectoryException)
        {
            return; // This is the expected way to refuse a damaged log.
        }

        var records = Encode(log);
        var reread = new LogContent();
        LogRecords.Read(records, Position, reread);
        if (!Encode(reread).Span.SequenceEqual(records.Span))
        {
            throw new InvalidOperationException("the log changed in a round trip");
        }
    }

    private static ReadOnlyMemory<byte> Encode(LogContent log)
    {
        var records = new ArrayBufferWriter<byte>();
        LogRecords.Write(records, new SegmentStart(log.BaseIndex, log.BaseTerm, log.Vote));
        for (var index = log.BaseIndex; index < log.LastIndex; index++)
        {
            LogRecords.Write(records, index + 1, log[index + 1]);
        }

        return records.WrittenMemory;
    }
}
