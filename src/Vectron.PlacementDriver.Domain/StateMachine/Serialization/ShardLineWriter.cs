using System.Buffers;
using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Serialization;

/// <summary>
/// A fast writer for the snapshot lines of ordinary shards, in the newest format. Its bytes are those of the
/// serializer. Speed matters, because each node writes all these lines three times a minute to hash its state.
/// </summary>
/// <param name="output">Receives the lines.</param>
/// <param name="options">The serializer's options for nested values, from <see cref="SnapshotFormat"/>.</param>
/// <param name="includeMessages">Whether to write the reason for a shard's placement.</param>
internal sealed class ShardLineWriter(IBufferWriter<byte> output, JsonSerializerOptions options, bool includeMessages)
    : IDisposable
{
    /// <summary>The last level that changed the line of an ordinary shard.</summary>
    public const int MinFeatureLevel = FeatureLevels.RemovedReplicas;

    private readonly Utf8JsonWriter valueWriter = new(output);

    /// <summary>
    /// Writes a shard's line without the line feed. Writes nothing and returns false if the shard has a rare
    /// member, such as a move. The caller then falls back to the serializer.
    /// </summary>
    public bool TryWrite(Shard shard)
    {
        if (shard.HasRareMembers)
        {
            return false;
        }

        var json = new CanonicalJsonWriter(output);
        WriteRequiredMembers(ref json, shard);
        WriteLeadership(ref json, shard);
        if (includeMessages && !shard.PlacementReason.Equals(CodedMessage.Empty))
        {
            Serialize(ref json, ",\"placementReason\":"u8, shard.PlacementReason);
        }

        WriteHostsAndCopies(ref json, shard);
        json.Write("}}"u8);
        json.Flush();
        return true;
    }

    public void Dispose() => valueWriter.Dispose();

    private static void WriteRequiredMembers(ref CanonicalJsonWriter json, Shard shard)
    {
        json.WriteNumber("{\"shard\":{\"id\":"u8, shard.Id);
        json.WriteString(",\"collection\":"u8, shard.Collection);
        json.WriteNumber(",\"dimension\":"u8, shard.Dimension);
        json.WriteString(",\"distance\":"u8, DistanceName.Of(shard.Distance));
        json.WriteNumber(",\"range\":{\"start\":"u8, shard.Range.Start);
        json.WriteNumber(",\"end\":"u8, shard.Range.End);
        json.WriteNumber("},\"epoch\":"u8, shard.Epoch);
        json.WriteNumber(",\"replicationFactor\":"u8, shard.ReplicationFactor);
        json.WriteIds(",\"replicas\":"u8, shard.Replicas.AsSpan());
        json.WriteIds(",\"bootstrapMembers\":"u8, shard.BootstrapMembers.AsSpan());
    }

    private static void WriteLeadership(ref CanonicalJsonWriter json, Shard shard)
    {
        if (shard.Bootstrapped)
        {
            json.Write(",\"bootstrapped\":true"u8);
        }

        if (!shard.StartedBy.IsEmpty)
        {
            json.WriteIds(",\"startedBy\":"u8, shard.StartedBy.AsSpan());
        }

        if (shard.LeaderId != 0)
        {
            json.WriteNumber(",\"leaderId\":"u8, shard.LeaderId);
        }

        if (!shard.LeaderViews.IsEmpty)
        {
            json.WriteIds(",\"leaderViews\":"u8, shard.LeaderViews.AsSpan());
        }

        if (shard.Outsiders is { } outsiders)
        {
            WriteOutsiders(ref json, outsiders);
        }
    }

    // While many workers restart, almost every shard has outsiders.
    private static void WriteOutsiders(ref CanonicalJsonWriter json, ImmutableArray<Outsider> outsiders)
    {
        json.Write(",\"outsiders\":["u8);
        var separator = ""u8;
        foreach (var outsider in outsiders)
        {
            json.Write(separator);
            separator = ","u8;
            json.WriteNumber("{\"workerId\":"u8, outsider.WorkerId);
            json.WriteNumber(",\"sinceUnixMs\":"u8, outsider.SinceUnixMs);
            if (outsider.IsRemoved is { } isRemoved)
            {
                json.WriteBoolean(",\"isRemoved\":"u8, isRemoved);
            }

            json.Write("}"u8);
        }

        json.Write("]"u8);
    }

    // Former hosts make up most of an old cluster's snapshot.
    private static void WriteFormerHosts(ref CanonicalJsonWriter json, ImmutableArray<FormerHost> hosts)
    {
        json.Write(",\"formerHosts\":["u8);
        var separator = ""u8;
        foreach (var host in hosts)
        {
            json.Write(separator);
            separator = ","u8;
            json.WriteNumber("{\"workerId\":"u8, host.WorkerId);
            json.WriteString(",\"raftAddress\":"u8, host.RaftAddress);
            json.WriteBoolean(",\"wasMember\":"u8, host.WasMember);
            json.WriteNumber(",\"unixMs\":"u8, host.UnixMs);
            json.Write("}"u8);
        }

        json.Write("]"u8);
    }

    private void WriteHostsAndCopies(ref CanonicalJsonWriter json, Shard shard)
    {
        if (!shard.FormerHosts.IsEmpty)
        {
            WriteFormerHosts(ref json, shard.FormerHosts);
        }

        if (shard.ConfigChangeId != 0)
        {
            json.WriteNumber(",\"configChangeId\":"u8, shard.ConfigChangeId);
        }

        if (shard.CopyRecords is { } records)
        {
            Serialize(ref json, ",\"copyRecords\":"u8, records);
        }

        if (shard.ScrubbedEpoch is { } scrubbedEpoch)
        {
            json.WriteNumber(",\"scrubbedEpoch\":"u8, scrubbedEpoch);
        }

        if (shard.Scrub is { } scrub)
        {
            Serialize(ref json, ",\"scrub\":"u8, scrub);
        }
    }

    private void Serialize<T>(ref CanonicalJsonWriter json, ReadOnlySpan<byte> prefix, T value)
    {
        json.Write(prefix);
        json.Flush();
        valueWriter.Reset();
        JsonSerializer.Serialize(valueWriter, value, (JsonTypeInfo<T>)options.GetTypeInfo(typeof(T)));
    }
}
