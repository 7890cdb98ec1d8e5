using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.SplitMerge;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Serialization;

/// <summary>
/// Reads batches that contain only heartbeats, as most batches do. The serializer takes four times as long to read a heartbeat as the
/// state machine takes to apply it.
/// </summary>
/// <remarks>
/// Returns null if the batch is damaged, or contains another command or an idempotency key. The caller then uses the
/// serializer.
/// </remarks>
internal static class HeartbeatBatchReader
{
    /// <summary>Reads a log entry.</summary>
    public static CommandBatch? TryReadEntry(ReadOnlySpan<byte> json)
    {
        var scanner = new CanonicalScanner(json);
        var version = scanner.ReadNumber("{\"version\":"u8);
        var unixMs = scanner.ReadInt64(",\"unixMs\":"u8);
        return ReadRest(ref scanner, version) is { } proposals ? new CommandBatch(unixMs, proposals) : null;
    }

    /// <summary>Reads proposals that a follower forwarded.</summary>
    public static ImmutableArray<Proposal>? TryReadProposals(ReadOnlySpan<byte> json)
    {
        var scanner = new CanonicalScanner(json);
        var version = scanner.ReadNumber("{\"version\":"u8);
        return ReadRest(ref scanner, version);
    }

    private static ImmutableArray<Proposal>? ReadRest(ref CanonicalScanner scanner, ulong version)
    {
        var proposals = scanner.ReadObjects(",\"proposals\":"u8, ReadProposal);
        scanner.End("}"u8);
        return scanner.HasFailed || proposals.IsEmpty || version is 0 or > FeatureLevels.Newest ? null : proposals;
    }

    // Here and below, the values are read in the order of the arguments.
    private static Proposal ReadProposal(ref CanonicalScanner scanner) => new(scanner.ReadGuid("{\"id\":"u8), ReadHeartbeat(ref scanner));

    private static RecordHeartbeat ReadHeartbeat(ref CanonicalScanner scanner)
    {
        var heartbeat = new RecordHeartbeat(
            scanner.ReadNumber(",\"command\":{\"type\":\"recordHeartbeat\",\"workerId\":"u8),
            ReadLoad(ref scanner),
            scanner.ReadNumbers("},\"runningShards\":"u8),
            scanner.ReadObjects(",\"leaders\":"u8, ReadLeader),
            scanner.ReadObjects(",\"memberships\":"u8, ReadMembership),
            scanner.ReadObjects(",\"progress\":"u8, ReadProgress))
        {
            ShardLoads = scanner.ReadObjects(",\"shardLoads\":"u8, ReadShardLoad),
            Origins = scanner.ReadObjects(",\"origins\":"u8, ReadOrigin),
        };
        scanner.Skip("}"u8);
        return heartbeat;
    }

    private static WorkerLoad ReadLoad(ref CanonicalScanner scanner) => new(
        scanner.ReadInt64(",\"load\":{\"vectorCount\":"u8),
        scanner.ReadInt64(",\"memoryBytes\":"u8),
        scanner.ReadInt32(",\"cpuMilliPercent\":"u8),
        scanner.ReadInt32(",\"memoryMilliPercent\":"u8),
        scanner.ReadInt32(",\"diskMilliPercent\":"u8),
        scanner.ReadInt64(",\"milliQueriesPerSecond\":"u8),
        scanner.ReadInt64(",\"activeShards\":"u8));

    private static ShardLeaderReport ReadLeader(ref CanonicalScanner scanner) =>
        new(ReadShardId(ref scanner), scanner.ReadNumber(",\"leaderId\":"u8));

    private static ShardMembershipReport ReadMembership(ref CanonicalScanner scanner) =>
        new(ReadShardId(ref scanner), scanner.ReadNumber(",\"configChangeId\":"u8), scanner.ReadNumbers(",\"members\":"u8));

    private static ShardProgressReport ReadProgress(ref CanonicalScanner scanner) =>
        new(ReadShardId(ref scanner), scanner.ReadNumber(",\"appliedIndex\":"u8), scanner.ReadNumber(",\"shardEpoch\":"u8));

    private static ShardLoad ReadShardLoad(ref CanonicalScanner scanner) =>
        new(ReadShardId(ref scanner), scanner.ReadInt64(",\"vectors\":"u8), scanner.ReadInt64(",\"milliQueriesPerSecond\":"u8));

    private static OriginReport ReadOrigin(ref CanonicalScanner scanner) => new(
        ReadShardId(ref scanner),
        scanner.ReadNumber(",\"originId\":"u8),
        scanner.ReadBoolean(",\"isFollowing\":"u8),
        scanner.ReadNumber(",\"sealedEpoch\":"u8));

    private static ulong ReadShardId(ref CanonicalScanner scanner) => scanner.ReadNumber("{\"shardId\":"u8);
}
