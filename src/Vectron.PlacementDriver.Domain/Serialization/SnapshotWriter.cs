using System.Buffers;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Serialization;

/// <summary>Writes one state as lines of JSON.</summary>
/// <param name="output">Receives the lines.</param>
/// <param name="level">The feature level whose format is used.</param>
/// <param name="withMessages">
/// False leaves out all human-readable text, for <see cref="StateHash"/>. The result cannot be read back.
/// </param>
internal sealed class SnapshotWriter(Stream output, int level, bool withMessages) : IDisposable
{
    private const int PieceBytes = 64 * 1024;

    private readonly ArrayBufferWriter<byte> piece = new(2 * PieceBytes);
    private readonly IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly Utf8JsonWriter json = new(Stream.Null);
    private readonly JsonTypeInfo<SnapshotLine> lineType = SnapshotFormat.Of(level, withMessages);
    private long lines;

    public void Write(PlacementSnapshot snapshot)
    {
        WriteLine(
            new SnapshotHeader(level, SnapshotHeader.FormatName),
            DomainJson.Default.SnapshotHeader);
        WriteLine(new SnapshotLine { Totals = Totals(snapshot, level) });
        if (withMessages)
        {
            WriteLines(snapshot.SettingsHistory.Select(revision => new SnapshotLine { SettingsRevision = revision }));
        }

        WriteLines(snapshot.Peers.Values.Select(peer => new SnapshotLine { Peer = peer }));
        WriteLines(snapshot.Workers.Values.Select(worker => new SnapshotLine { Worker = worker }));
        WriteLines(snapshot.AbsentWorkers.Values.Select(absent => new SnapshotLine { Absent = absent }));
        WriteLines(snapshot.Rerankers.Values.Select(reranker => new SnapshotLine { Reranker = reranker }));
        WriteLines(snapshot.Shards.Values.Select(shard => new SnapshotLine { Shard = shard }));
        WriteLines(snapshot.Reshapes.Values.Select(reshape => new SnapshotLine { Reshape = reshape }));
        WriteLines(snapshot.Collections.Values.Select(collection => new SnapshotLine { Collection = ToSnapshotCollection(collection) }));

        WriteIdempotency(snapshot.Idempotency);
        if (withMessages)
        {
            WriteLines(snapshot.History.Entries.Select(entry => new SnapshotLine { History = entry }));
        }

        foreach (var part in snapshot.Incoming?.Parts ?? [])
        {
            WriteLine(new SnapshotLine { RestorePart = new SnapshotRestorePart(part) });
        }

        FlushPiece();
        WriteLine(new SnapshotLine { End = new SnapshotEnd(lines, Convert.ToHexStringLower(hash.GetCurrentHash())) });
        FlushPiece();
    }

    public void Dispose()
    {
        json.Dispose();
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

    private static SnapshotTotals Totals(PlacementSnapshot snapshot, int level) => new()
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
        StrangerIds = snapshot.StrangerIds,
        Incoming = snapshot.Incoming,
    };

    private void WriteIdempotency(IdempotencyLedger ledger)
    {
        foreach (var key in ledger.InOrder)
        {
            var record = ledger.ByKey[key];
            WriteLine(new SnapshotLine
            {
                Idempotency = new SnapshotIdempotency(key, record.RequestDigest, record.Outcome, record.UnixMs),
            });
        }
    }

    private void WriteLines(IEnumerable<SnapshotLine> snapshotLines)
    {
        foreach (var line in snapshotLines)
        {
            WriteLine(line);
        }
    }

    private void WriteLine(SnapshotLine line) => WriteLine(line, lineType);

    private void WriteLine<T>(T line, JsonTypeInfo<T> type)
    {
        json.Reset(piece);
        JsonSerializer.Serialize(json, line, type);
        json.Flush();
        piece.Write("\n"u8);
        lines++;
        if (piece.WrittenCount >= PieceBytes)
        {
            FlushPiece();
        }
    }

    private void FlushPiece()
    {
        hash.AppendData(piece.WrittenSpan);
        output.Write(piece.WrittenSpan);
        piece.ResetWrittenCount();
    }
}
