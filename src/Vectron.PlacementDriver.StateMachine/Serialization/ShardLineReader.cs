using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>
/// A fast reader for the snapshot lines that describe shards, which make up most of a large snapshot. Values that
/// usually repeat from shard to shard are read once and shared, which saves time and memory.
/// </summary>
internal sealed class ShardLineReader
{
    private readonly LastValueCache<string> collectionNameCache = new(DomainJson.Default.String);
    private readonly LastValueCache<Distance> distanceCache = new(DomainJson.Default.Distance);
    private readonly LastValueCache<CodedMessage> reasonCache = new(DomainJson.Default.CodedMessage);

    /// <summary>Addresses of former hosts that need no parsing, by worker id. Several readers may share them.</summary>
    public IdDictionary<string> KnownAddresses { get; set; } = new();

    /// <summary>
    /// Parses a shard from a line, which must end with a line feed. Returns null if the line is damaged, is not a
    /// shard, or contains an uncommon JSON member that this reader does not handle. The caller then falls back to the
    /// serializer.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)] // Start-up is too short for tiered compilation to help.
    public Shard? TryRead(ReadOnlySpan<byte> line)
    {
        var scanner = new CanonicalJsonScanner(line);
        if (!scanner.TrySkip("{\"shard\":{\"id\":"u8))
        {
            return null;
        }

        // The scanner only moves forward, so these reads must be in the same order as the members in the JSON.
        // A failed read throws nothing. It only sets HasFailed, which is checked once at the end.
        var id = scanner.ReadUInt64();
        scanner.Expect(",\"collection\":"u8);
        var collectionName = collectionNameCache.Read(ref scanner);
        var dimension = scanner.ReadInt32(",\"dimension\":"u8);
        scanner.Expect(",\"distance\":"u8);
        var distance = distanceCache.Read(ref scanner);
        var range = ReadRange(ref scanner);
        var epoch = scanner.ReadUInt64("},\"epoch\":"u8);
        var replicationFactor = scanner.ReadInt32(",\"replicationFactor\":"u8);
        var replicas = ReadIds(ref scanner, ",\"replicas\":"u8, reusableIds: []);

        // The initial members usually equal the replicas. Both then share one array.
        var bootstrapMembers = ReadIds(ref scanner, ",\"bootstrapMembers\":"u8, reusableIds: replicas);

        // The remaining members are optional: the writer omits those that have their initial values.
        var bootstrapped = scanner.TrySkip(",\"bootstrapped\":true"u8);
        var startedBy = scanner.TrySkip(",\"startedBy\":"u8) ? scanner.ReadIds(reusableIds: []) : [];
        var leaderId = scanner.TrySkip(",\"leaderId\":"u8) ? scanner.ReadUInt64() : 0;
        var leaderViews = scanner.TrySkip(",\"leaderViews\":"u8) ? scanner.ReadIds(reusableIds: []) : [];
        var reason = scanner.TrySkip(",\"placementReason\":"u8) ? reasonCache.Read(ref scanner) : CodedMessage.Empty;
        var formerHosts = scanner.TrySkip(",\"formerHosts\":"u8) ? scanner.ReadObjects(""u8, ReadFormerHost) : [];
        var configChangeId = scanner.TrySkip(",\"configChangeId\":"u8) ? scanner.ReadUInt64() : 0;
        ulong? scrubbedEpoch = scanner.TrySkip(",\"scrubbedEpoch\":"u8) ? scanner.ReadUInt64() : null;
        var scrub = scanner.TrySkip(",\"scrub\":"u8) ? ReadScrub(ref scanner, replicas) : null;
        scanner.ExpectEnd("}}\n"u8);
        if (scanner.HasFailed)
        {
            return null;
        }

        return new Shard
        {
            Id = id,
            Collection = collectionName!,
            Dimension = dimension,
            Distance = distance,
            Range = range,
            Epoch = epoch,
            ReplicationFactor = replicationFactor,
            Replicas = replicas,
            BootstrapMembers = bootstrapMembers,
            Bootstrapped = bootstrapped,
            StartedBy = startedBy,
            LeaderId = leaderId,
            LeaderViews = leaderViews,
            PlacementReason = reason!,
            FormerHosts = formerHosts,
            ConfigChangeId = configChangeId,
            ScrubbedEpoch = scrubbedEpoch,
            Scrub = scrub,
        };
    }

    /// <summary>
    /// Replaces a shard's collection name and placement reason with the cached instances, if the values match. Use this
    /// for shards that were read by the serializer.
    /// </summary>
    public Shard Deduplicate(Shard shard) => shard with
    {
        Collection = collectionNameCache.Deduplicate(shard.Collection),
        PlacementReason = reasonCache.Deduplicate(shard.PlacementReason),
    };

    // Former hosts make up most of an old cluster's snapshot.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private FormerHost ReadFormerHost(ref CanonicalJsonScanner scanner)
    {
        var workerId = scanner.ReadUInt64("{\"workerId\":"u8);
        scanner.Expect(",\"raftAddress\":"u8);
        var address = KnownAddresses.GetValueOrDefault(workerId) is { } known && scanner.TrySkipString(known)
            ? known
            : scanner.ReadWithJson(DomainJson.Default.String).Value;
        var wasMember = scanner.ReadBoolean(",\"wasMember\":"u8);
        return new FormerHost(workerId, address!, wasMember, scanner.ReadInt64(",\"unixMs\":"u8));
    }

    private static KeyRange ReadRange(ref CanonicalJsonScanner scanner) =>
        new(scanner.ReadUInt64(",\"range\":{\"start\":"u8), scanner.ReadUInt64(",\"end\":"u8));

    private static ImmutableArray<ulong> ReadIds(
        ref CanonicalJsonScanner scanner, ReadOnlySpan<byte> prefix, ImmutableArray<ulong> reusableIds)
    {
        scanner.Expect(prefix);
        return scanner.ReadIds(reusableIds);
    }

    private static ScrubRecord ReadScrub(ref CanonicalJsonScanner scanner, ImmutableArray<ulong> replicas)
    {
        scanner.Expect("{\"comparedIds\":"u8);
        var record = new ScrubRecord
        {
            ComparedIds = scanner.ReadIds(reusableIds: replicas),
            ComparedRevision = scanner.ReadInt64(",\"comparedRevision\":"u8),
            AppliedIndex = scanner.ReadUInt64(",\"appliedIndex\":"u8),
            ComparedUnixMs = scanner.ReadInt64(",\"comparedUnixMs\":"u8),
            VisitRevision = scanner.ReadInt64(",\"visitRevision\":"u8),
            VisitUnixMs = scanner.ReadInt64(",\"visitUnixMs\":"u8),
            CleanUnixMs = scanner.ReadInt64(",\"cleanUnixMs\":"u8),
        };
        scanner.Expect("}"u8);
        return record;
    }
}
