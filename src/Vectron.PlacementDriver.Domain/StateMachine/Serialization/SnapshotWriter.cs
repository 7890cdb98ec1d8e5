using System.Buffers;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Legacy;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Serialization;

/// <summary>Writes the cluster state as a snapshot in JSON Lines format.</summary>
/// <param name="output">Receives the lines.</param>
/// <param name="level">The feature level whose format is used; below the state's level for an older reader.</param>
/// <param name="includeMessages">
/// If false, all messages, the history and the settings history are omitted, and the result cannot be read back.
/// Used by <see cref="StateHash"/>.
/// </param>
internal sealed class SnapshotWriter(Stream output, int level, bool includeMessages) : IDisposable
{
    private const int FlushThresholdBytes = 64 * 1024;

    private readonly ArrayBufferWriter<byte> buffer = new(2 * FlushThresholdBytes);
    private readonly IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

    // Stream.Null is a placeholder: WriteLine points the writer at the buffer before each line.
    private readonly Utf8JsonWriter jsonWriter = new(Stream.Null);
    private readonly JsonTypeInfo<SnapshotLine> lineTypeInfo = SnapshotFormat.Of(level, includeMessages);
    private long lineCount;

    /// <summary>The number of bytes written so far.</summary>
    public long Length { get; private set; }

    public void Write(PlacementSnapshot snapshot)
    {
        WriteLine(
            new SnapshotHeader(level, SnapshotHeader.FormatName),
            DomainJson.Default.SnapshotHeader);
        // This line holds the cluster-wide values, such as counters, identity and settings.
        WriteLine(new SnapshotLine { Totals = CreateGlobals(snapshot, level) });
        if (includeMessages)
        {
            WriteLines(snapshot.SettingsHistory.Select(revision => new SnapshotLine { SettingsRevision = revision }));
        }

        WriteLines(snapshot.Peers.Values.Select(peer => new SnapshotLine { Peer = peer }));
        WriteLines(snapshot.Workers.Values.Select(worker => new SnapshotLine { Worker = worker }));
        WriteLines(snapshot.AbsentWorkers.Values.Select(absent => new SnapshotLine { Absent = absent }));
        WriteLines(snapshot.Rerankers.Values.Select(reranker => new SnapshotLine { Reranker = reranker }));
        WriteShards(snapshot);
        WriteLines(snapshot.Reshapes.Values.Select(reshape => new SnapshotLine { Reshape = reshape }));

        var collections = snapshot.Collections.Values.Select(ToSnapshotCollection);
        WriteLines(collections.Select(collection => new SnapshotLine { Collection = collection }));
        WriteIdempotency(snapshot.Idempotency);
        if (includeMessages)
        {
            WriteLines(snapshot.History.Entries.Select(entry => new SnapshotLine { History = entry }));
        }

        if (snapshot.IncomingBackup is { } backup)
        {
            WriteLines(backup.Parts.Select(part => new SnapshotLine { RestorePart = new SnapshotRestorePart(part) }));
        }

        WriteFooter();
    }

    /// <summary>The SHA-256 hash of the bytes written so far, in lower-case hex.</summary>
    public string GetHash() => Convert.ToHexStringLower(hash.GetCurrentHash());

    public void Dispose()
    {
        jsonWriter.Dispose();
        hash.Dispose();
    }

    private static SnapshotCollection ToSnapshotCollection(Collection collection) => new(
        collection.Name,
        collection.Dimension,
        collection.Distance,
        collection.ReplicationFactor,
        collection.Placement,
        collection.CreatedUnixMs,
        collection.Routes.ShardIds)
    {
        ChosenShards = collection.ChosenShards,
        DeleteProtected = collection.IsDeleteProtected ? true : null,
    };

    private static SnapshotGlobals CreateGlobals(PlacementSnapshot snapshot, int level) => new()
    {
        AppliedIndex = snapshot.AppliedIndex,
        FeatureLevel = level == FeatureLevels.First ? null : level,
        Revision = snapshot.Revision,
        ClockUnixMs = snapshot.ClockUnixMs,
        NextWorkerId = snapshot.NextWorkerId,
        NextShardId = snapshot.NextShardId,
        NextRerankerId = snapshot.NextRerankerId,
        AssignmentsEpoch = snapshot.AssignmentsEpoch,
        Identity = snapshot.Identity,
        Settings = snapshot.Settings,
        Pauses = snapshot.Pauses,
        Freeze = snapshot.Freeze,
        SkippedShardIds = snapshot.SkippedShardIds,
        // Ids that unregistered workers are using, and that must not be assigned to other workers.
        StrangerIds = snapshot.ReservedWorkerIds,
        Incoming = snapshot.IncomingBackup,
    };

    private void WriteShards(PlacementSnapshot snapshot)
    {
        // Older formats have no record per copy. They store lists of worker ids, such as the list of complete copies.
        var stateHasCopyRecords = snapshot.FeatureLevel >= FeatureLevels.CopyReasons;
        var formatHasCopyRecords = level >= FeatureLevels.CopyReasons;
        var needsLists = stateHasCopyRecords && !formatHasCopyRecords;
        using var fastWriter = new ShardLineWriter(buffer, lineTypeInfo.Options, includeMessages);
        foreach (var shard in snapshot.Shards.Values)
        {
            if (level == FeatureLevels.Newest && fastWriter.TryWrite(shard))
            {
                EndLine();
                continue;
            }

            var storedShard = needsLists ? Level4Upgrade.ConvertToLists(shard) : shard;
            WriteLine(new SnapshotLine { Shard = storedShard });
        }
    }

    private void WriteIdempotency(IdempotencyLedger ledger)
    {
        foreach (var key in ledger.KeysOldestFirst)
        {
            var record = ledger.ByKey[key];
            WriteLine(new SnapshotLine
            {
                Idempotency = new SnapshotIdempotencyRecord(key, record.RequestDigest, record.Outcome, record.UnixMs),
            });
        }
    }

    private void WriteFooter()
    {
        // Flushing adds the buffered lines to the hash.
        FlushBuffer();
        WriteLine(new SnapshotLine { End = new SnapshotFooter(lineCount, GetHash()) });
        FlushBuffer();
    }

    private void WriteLines(IEnumerable<SnapshotLine> snapshotLines)
    {
        foreach (var line in snapshotLines)
        {
            WriteLine(line);
        }
    }

    private void WriteLine(SnapshotLine line) => WriteLine(line, lineTypeInfo);

    private void WriteLine<T>(T line, JsonTypeInfo<T> type)
    {
        jsonWriter.Reset(buffer);
        JsonSerializer.Serialize(jsonWriter, line, type);
        jsonWriter.Flush();
        EndLine();
    }

    private void EndLine()
    {
        buffer.Write("\n"u8);
        lineCount++;
        if (buffer.WrittenCount >= FlushThresholdBytes)
        {
            FlushBuffer();
        }
    }

    private void FlushBuffer()
    {
        hash.AppendData(buffer.WrittenSpan);
        output.Write(buffer.WrittenSpan);
        Length += buffer.WrittenCount;
        buffer.ResetWrittenCount();
    }
}
