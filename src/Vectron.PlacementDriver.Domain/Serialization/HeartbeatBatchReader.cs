using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.SplitMerge;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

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
        var next = new CanonicalScanner(json);
        var version = next.ReadNumber("{\"version\":"u8);
        var unixMs = next.ReadInt64(",\"unixMs\":"u8);
        return ReadRest(ref next, version) is { } proposals ? new CommandBatch(unixMs, proposals) : null;
    }

    /// <summary>Reads proposals that a follower forwarded.</summary>
    public static ImmutableArray<Proposal>? TryReadProposals(ReadOnlySpan<byte> json)
    {
        var next = new CanonicalScanner(json);
        var version = next.ReadNumber("{\"version\":"u8);
        return ReadRest(ref next, version);
    }

    private static ImmutableArray<Proposal>? ReadRest(ref CanonicalScanner next, ulong version)
    {
        var proposals = next.ReadObjects(",\"proposals\":"u8, ReadProposal);
        next.End("}"u8);
        return next.HasFailed || proposals.IsEmpty || version is 0 or > FeatureLevels.Newest ? null : proposals;
    }

    // Here and below, the values are read in the order of the arguments.
    private static Proposal ReadProposal(ref CanonicalScanner next) => new(next.ReadGuid("{\"id\":"u8), ReadHeartbeat(ref next));

    private static RecordHeartbeat ReadHeartbeat(ref CanonicalScanner next)
    {
        var heartbeat = new RecordHeartbeat(
            next.ReadNumber(",\"command\":{\"type\":\"recordHeartbeat\",\"workerId\":"u8),
            ReadLoad(ref next),
            next.ReadNumbers("},\"runningShards\":"u8),
            next.ReadObjects(",\"leaders\":"u8, ReadLeader),
            next.ReadObjects(",\"memberships\":"u8, ReadMembership),
            next.ReadObjects(",\"progress\":"u8, ReadProgress))
        {
            ShardLoads = next.ReadObjects(",\"shardLoads\":"u8, ReadShardLoad),
            Origins = next.ReadObjects(",\"origins\":"u8, ReadOrigin),
        };
        next.Skip("}"u8);
        return heartbeat;
    }

    private static WorkerLoad ReadLoad(ref CanonicalScanner next) => new(
        next.ReadInt64(",\"load\":{\"vectorCount\":"u8),
        next.ReadInt64(",\"memoryBytes\":"u8),
        next.ReadInt32(",\"cpuMilliPercent\":"u8),
        next.ReadInt32(",\"memoryMilliPercent\":"u8),
        next.ReadInt32(",\"diskMilliPercent\":"u8),
        next.ReadInt64(",\"milliQueriesPerSecond\":"u8),
        next.ReadInt64(",\"activeShards\":"u8));

    private static ShardLeaderReport ReadLeader(ref CanonicalScanner next) =>
        new(ReadShardId(ref next), next.ReadNumber(",\"leaderId\":"u8));

    private static ShardMembershipReport ReadMembership(ref CanonicalScanner next) =>
        new(ReadShardId(ref next), next.ReadNumber(",\"configChangeId\":"u8), next.ReadNumbers(",\"members\":"u8));

    private static ShardProgressReport ReadProgress(ref CanonicalScanner next) =>
        new(ReadShardId(ref next), next.ReadNumber(",\"appliedIndex\":"u8), next.ReadNumber(",\"shardEpoch\":"u8));

    private static ShardLoad ReadShardLoad(ref CanonicalScanner next) =>
        new(ReadShardId(ref next), next.ReadInt64(",\"vectors\":"u8), next.ReadInt64(",\"milliQueriesPerSecond\":"u8));

    private static OriginReport ReadOrigin(ref CanonicalScanner next) => new(
        ReadShardId(ref next),
        next.ReadNumber(",\"originId\":"u8),
        next.ReadBoolean(",\"isFollowing\":"u8),
        next.ReadNumber(",\"sealedEpoch\":"u8));

    private static ulong ReadShardId(ref CanonicalScanner next) => next.ReadNumber("{\"shardId\":"u8);
}
