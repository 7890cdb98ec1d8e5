using System.Runtime.CompilerServices;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Domain.Serialization;

/// <summary>
/// Reads the lines of ordinary shards, which make up most of a large snapshot. Values that usually repeat from shard to shard are
/// read once and shared, which saves time and memory.
/// </summary>
internal sealed class ShardLineReader
{
    private readonly RepeatedValue<string> collection = new(DomainJson.Default.String);
    private readonly RepeatedValue<Distance> distance = new(DomainJson.Default.Distance);
    private readonly RepeatedValue<CodedMessage> reason = new(DomainJson.Default.CodedMessage);

    /// <summary>
    /// Parses a shard from a line, including its line feed. Returns null if the line is damaged, is not a shard, or has
    /// rarely used members. The caller then uses the serializer.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)] // Start-up is too short for tiered compilation to help.
    public Shard? TryRead(ReadOnlySpan<byte> line)
    {
        var scanner = new CanonicalScanner(line);
        if (!scanner.TrySkip("{\"shard\":{\"id\":"u8))
        {
            return null;
        }

        // The values are read in the order in which they are written here.
        var id = scanner.ReadNumber();
        scanner.Skip(",\"collection\":"u8);
        var name = collection.Read(ref scanner);
        var dimension = scanner.ReadInt32(",\"dimension\":"u8);
        scanner.Skip(",\"distance\":"u8);
        var metric = distance.Read(ref scanner);
        var start = scanner.ReadNumber(",\"range\":{\"start\":"u8);
        var end = scanner.ReadNumber(",\"end\":"u8);
        var epoch = scanner.ReadNumber("},\"epoch\":"u8);
        var replicationFactor = scanner.ReadInt32(",\"replicationFactor\":"u8);
        scanner.Skip(",\"replicas\":"u8);
        var replicas = scanner.ReadIds([]);
        scanner.Skip(",\"bootstrapMembers\":"u8);
        var shard = new Shard
        {
            Id = id,
            Collection = name!,
            Dimension = dimension,
            Distance = metric,
            Range = new KeyRange(start, end),
            Epoch = epoch,
            ReplicationFactor = replicationFactor,
            Replicas = replicas,
            BootstrapMembers = scanner.ReadIds(likely: replicas),
            Bootstrapped = scanner.TrySkip(",\"bootstrapped\":true"u8),
            LeaderId = scanner.TrySkip(",\"leaderId\":"u8) ? scanner.ReadNumber() : 0,
            LeaderViews = scanner.TrySkip(",\"leaderViews\":"u8) ? scanner.ReadIds([]) : [],
            PlacementReason = scanner.TrySkip(",\"placementReason\":"u8) ? reason.Read(ref scanner)! : CodedMessage.Empty,
        };
        scanner.End("}}\n"u8);
        return scanner.HasFailed ? null : shard;
    }

    /// <summary>Deduplicates the values of a shard that the serializer has read.</summary>
    public Shard Share(Shard shard) => shard with
    {
        Collection = collection.Share(shard.Collection),
        PlacementReason = reason.Share(shard.PlacementReason),
    };
}
