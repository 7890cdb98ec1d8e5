using System.Buffers;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Idempotency;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>Writes the cluster state as a snapshot in JSON Lines format.</summary>
/// <param name="level">The feature level whose format is used; below the state's level for an older reader.</param>
/// <param name="includeMessages">
/// If false, all messages, the history and the settings history are omitted, and the result cannot be read back.
/// Used by <see cref="StateHash"/>.
/// </param>
/// <param name="partBytes">A part ends with the line that reaches this size.</param>
internal sealed class SnapshotWriter(int level, bool includeMessages, int partBytes) : IDisposable
{
    public const int DefaultPartBytes = 64 * 1024;

    private readonly ArrayBufferWriter<byte> buffer = new(2 * partBytes);
    private readonly IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

    // Stream.Null is a placeholder: WriteLine points the writer at the buffer before each line.
    private readonly Utf8JsonWriter jsonWriter = new(Stream.Null);
    private readonly JsonTypeInfo<SnapshotLine> lineTypeInfo = SnapshotFormat.Of(level, includeMessages);
    private long lineCount;

    /// <summary>Returns the snapshot in parts. Each is valid only until the next one is requested.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> Encode(PlacementSnapshot snapshot)
    {
        WriteLine(new SnapshotHeader(level, SnapshotHeader.FormatName), DomainJson.Default.SnapshotHeader);
        foreach (var line in GetLines(snapshot))
        {
            WriteLine(line, lineTypeInfo);
            if (buffer.WrittenCount >= partBytes)
            {
                yield return HashBuffer();
                buffer.ResetWrittenCount();
            }
        }

        // The footer holds the hash of all earlier lines.
        yield return HashBuffer();
        buffer.ResetWrittenCount();
        WriteLine(new SnapshotLine { End = new SnapshotFooter(lineCount, GetHash()) }, lineTypeInfo);
        yield return HashBuffer();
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
        Split = collection.Split,
        SplitFailure = collection.SplitFailure,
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
        LostStateSigns = snapshot.LostStateSigns,
        FirstDay = snapshot.FirstDay,
        FirstShardId = snapshot.FirstShardId,
        NewerBackupIds = snapshot.NewerBackupIds,
        Revocations = level < Level13.LastingRevocations ? snapshot.Revocations : null,
        Incoming = snapshot.IncomingBackup,
    };

    private IEnumerable<SnapshotLine> GetLines(PlacementSnapshot snapshot)
    {
        var settingsHistory = includeMessages ? snapshot.SettingsHistory.AsEnumerable() : [];
        var history = includeMessages ? snapshot.History.Entries.AsEnumerable() : [];
        var knowsOutages = level >= Level13.LastingHistory;
        var lastingHistory = includeMessages && knowsOutages ? snapshot.LastingHistory.Entries.AsEnumerable() : [];
        var openOutages = knowsOutages ? snapshot.OpenOutages.Values : [];
        var revocations = level < Level13.LastingRevocations ? [] : snapshot.Revocations ?? [];
        var poolMembers = level < Level14.Pools ? [] : snapshot.PoolMembers.Values;
        var restoreParts = snapshot.IncomingBackup?.Parts.AsEnumerable() ?? [];
        var collections = snapshot.Collections.Values.Select(ToSnapshotCollection);
        IEnumerable<SnapshotLine>[] sections =
        [
            // This line holds the cluster-wide values, such as counters, identity and settings.
            [new SnapshotLine { Totals = CreateGlobals(snapshot, level) }],
            revocations.Select(revocation => new SnapshotLine { Revocation = revocation }),
            poolMembers.Select(member => new SnapshotLine { PoolMember = member }),
            settingsHistory.Select(revision => new SnapshotLine { SettingsRevision = revision }),
            snapshot.Peers.Values.Select(peer => new SnapshotLine { Peer = peer }),
            snapshot.Workers.Values.Select(worker => new SnapshotLine { Worker = worker }),
            snapshot.AbsentWorkers.Values.Select(absent => new SnapshotLine { Absent = absent }),
            snapshot.Rerankers.Values.Select(reranker => new SnapshotLine { Reranker = reranker }),
            snapshot.Shards.Values.Select(shard => new SnapshotLine { Shard = shard }),
            snapshot.Reshapes.Values.Select(reshape => new SnapshotLine { Reshape = reshape }),
            collections.Select(collection => new SnapshotLine { Collection = collection }),
            snapshot.Idempotency.KeysOldestFirst.Select(key => CreateIdempotencyLine(snapshot.Idempotency, key)),
            history.Select(entry => new SnapshotLine { History = entry.ToFeatureLevel(level) }),
            lastingHistory.Select(entry => new SnapshotLine { LastingHistory = entry }),
            openOutages.Select(outage => new SnapshotLine { OpenOutage = outage }),
            restoreParts.Select(part => new SnapshotLine { RestorePart = new SnapshotRestorePart(part) }),
        ];
        return sections.SelectMany(lines => lines);
    }

    private static SnapshotLine CreateIdempotencyLine(IdempotencyLedger ledger, string key)
    {
        var record = ledger.ByKey[key];
        return new SnapshotLine
        {
            Idempotency = new SnapshotIdempotencyRecord(key, record.RequestDigest, record.Outcome, record.UnixMs),
        };
    }

    private void WriteLine<T>(T line, JsonTypeInfo<T> type)
    {
        jsonWriter.Reset(buffer);
        JsonSerializer.Serialize(jsonWriter, line, type);
        jsonWriter.Flush();
        buffer.Write("\n"u8);
        lineCount++;
    }

    private ReadOnlyMemory<byte> HashBuffer()
    {
        hash.AppendData(buffer.WrittenSpan);
        return buffer.WrittenMemory;
    }
}
