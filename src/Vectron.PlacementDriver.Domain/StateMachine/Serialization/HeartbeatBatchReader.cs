using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.SplitMerge;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Serialization;

/// <summary>
/// A fast reader for the most common kind of batch, which contains only heartbeats. The general-purpose serializer is
/// too slow for these batches: it takes four times as long to read a heartbeat as the state machine takes to apply it.
/// </summary>
/// <remarks>
/// <para>Each scanner call takes the exact text that comes before a value: given <c>{"version":</c>, it reads the 5
/// from <c>{"version":5</c>. The scanner remembers any mismatch, so one check at the end is enough.</para>
/// <para>The methods return null if the batch is damaged, or contains another kind of command or an idempotency key.
/// The caller then falls back to the serializer.</para>
/// </remarks>
internal static class HeartbeatBatchReader
{
    /// <summary>Reads a log entry.</summary>
    public static CommandBatch? TryReadEntry(ReadOnlySpan<byte> json)
    {
        var scanner = new CanonicalJsonScanner(json);
        var version = scanner.ReadUInt64("{\"version\":"u8);
        var unixMs = scanner.ReadInt64(",\"unixMs\":"u8);
        return ReadProposals(ref scanner, version) is { } proposals ? new CommandBatch(unixMs, proposals) : null;
    }

    /// <summary>Reads proposals that a follower forwarded.</summary>
    public static ImmutableArray<Proposal>? TryReadProposals(ReadOnlySpan<byte> json)
    {
        var scanner = new CanonicalJsonScanner(json);
        var version = scanner.ReadUInt64("{\"version\":"u8);
        return ReadProposals(ref scanner, version);
    }

    private static ImmutableArray<Proposal>? ReadProposals(ref CanonicalJsonScanner scanner, ulong version)
    {
        var proposals = scanner.ReadObjects(",\"proposals\":"u8, ReadProposal);
        scanner.ExpectEnd("}"u8);
        if (scanner.HasFailed || proposals.IsEmpty)
        {
            return null;
        }

        var isSupportedVersion = version is >= FeatureLevels.First and <= FeatureLevels.Newest;
        return isSupportedVersion ? proposals : null;
    }

    // The methods below rely on left-to-right evaluation. Keep their scanner calls in the order of the JSON properties.
    // ReadObjects consumes the closing brace of each array element.
    private static Proposal ReadProposal(ref CanonicalJsonScanner scanner)
    {
        var id = scanner.ReadGuid("{\"id\":"u8);
        var hasSteadyBeats = scanner.TrySkip(",\"command\":{\"type\":\"recordSteadyBeats\""u8);
        return new Proposal(id, hasSteadyBeats ? ReadSteadyBeats(ref scanner) : ReadHeartbeat(ref scanner));
    }

    private static RecordSteadyBeats ReadSteadyBeats(ref CanonicalJsonScanner scanner)
    {
        var heartbeats = new RecordSteadyBeats(
            scanner.ReadInt64(",\"unixMs\":"u8),
            scanner.ReadUInt64Array(",\"workerIds\":"u8),
            scanner.ReadInt64Array(",\"agesMs\":"u8),
            scanner.ReadObjects(",\"loads\":"u8, ReadLoadUpdate));
        scanner.Expect("}"u8);
        return heartbeats;
    }

    private static WorkerLoadUpdate ReadLoadUpdate(ref CanonicalJsonScanner scanner) =>
        new(scanner.ReadUInt64("{\"workerId\":"u8))
        {
            Load = scanner.TrySkip(",\"load\":"u8) ? ReadLoad(ref scanner) : null,
            ShardLoads = scanner.TrySkip(",\"shardLoads\":"u8) ? scanner.ReadObjects(""u8, ReadShardLoad) : null,
            Indexes = scanner.TrySkip(",\"indexes\":"u8) ? scanner.ReadObjects(""u8, ReadIndex) : null,
        };

    private static RecordHeartbeat ReadHeartbeat(ref CanonicalJsonScanner scanner)
    {
        var workerId = scanner.ReadUInt64(",\"command\":{\"type\":\"recordHeartbeat\",\"workerId\":"u8);
        scanner.Expect(",\"load\":"u8);
        var heartbeat = new RecordHeartbeat(
            workerId,
            ReadLoad(ref scanner),
            scanner.ReadUInt64Array(",\"runningShards\":"u8),
            scanner.ReadObjects(",\"leaders\":"u8, ReadLeader),
            scanner.ReadObjects(",\"memberships\":"u8, ReadMembership),
            scanner.ReadObjects(",\"progress\":"u8, ReadProgress))
        {
            ShardLoads = scanner.ReadObjects(",\"shardLoads\":"u8, ReadShardLoad),
            Origins = scanner.ReadObjects(",\"origins\":"u8, ReadOrigin),
            SentUnixSeconds = scanner.TrySkip(",\"sentUnixSeconds\":"u8) ? scanner.ReadInt64() : null,
        };
        scanner.Expect("}"u8);
        return heartbeat;
    }

    private static WorkerLoad ReadLoad(ref CanonicalJsonScanner scanner)
    {
        var load = new WorkerLoad(
            scanner.ReadInt64("{\"vectorCount\":"u8),
            scanner.ReadInt64(",\"memoryBytes\":"u8),
            scanner.ReadInt32(",\"cpuMilliPercent\":"u8),
            scanner.ReadInt32(",\"memoryMilliPercent\":"u8),
            scanner.ReadInt32(",\"diskMilliPercent\":"u8),
            scanner.ReadInt64(",\"milliQueriesPerSecond\":"u8),
            scanner.ReadInt64(",\"activeShards\":"u8));
        scanner.Expect("}"u8);
        return load;
    }

    private static ReplicaIndex ReadIndex(ref CanonicalJsonScanner scanner) =>
        new(ReadShardId(ref scanner), scanner.ReadUInt64(",\"applied\":"u8));

    private static ShardLeaderReport ReadLeader(ref CanonicalJsonScanner scanner) =>
        new(ReadShardId(ref scanner), scanner.ReadUInt64(",\"leaderId\":"u8));

    private static ShardMembershipReport ReadMembership(ref CanonicalJsonScanner scanner) =>
        new(ReadShardId(ref scanner), scanner.ReadUInt64(",\"configChangeId\":"u8), scanner.ReadUInt64Array(",\"members\":"u8));

    private static ShardProgressReport ReadProgress(ref CanonicalJsonScanner scanner) =>
        new(ReadShardId(ref scanner), scanner.ReadUInt64(",\"appliedIndex\":"u8), scanner.ReadUInt64(",\"shardEpoch\":"u8));

    private static ShardLoad ReadShardLoad(ref CanonicalJsonScanner scanner) =>
        new(ReadShardId(ref scanner), scanner.ReadInt64(",\"vectors\":"u8), scanner.ReadInt64(",\"milliQueriesPerSecond\":"u8));

    private static OriginReport ReadOrigin(ref CanonicalJsonScanner scanner) => new(
        ReadShardId(ref scanner),
        scanner.ReadUInt64(",\"originId\":"u8),
        scanner.ReadBoolean(",\"isFollowing\":"u8),
        scanner.ReadUInt64(",\"sealedEpoch\":"u8));

    private static ulong ReadShardId(ref CanonicalJsonScanner scanner) => scanner.ReadUInt64("{\"shardId\":"u8);
}
