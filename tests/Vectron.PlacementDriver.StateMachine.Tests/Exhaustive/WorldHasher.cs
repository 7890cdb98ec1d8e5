using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.StateMachine.Tests.Exhaustive;

/// <summary>
/// Recognizes worlds that were reached before. It hashes every property of the model, the shard and the workers, except
/// for revisions and messages. Times count by their age, up to the longest timeout.
/// </summary>
internal sealed class WorldHasher
{
    private readonly JsonSerializerOptions options;
    private long nowUnixMs;

    public WorldHasher() => options = new() { TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { Normalize } } };

    public UInt128 Hash(World world)
    {
        nowUnixMs = world.UnixMs;
        var content = new { world.Group, world.Rules, world.Shard, Workers = world.State.Workers.Values, IsScrubFresh = SurplusRule.HasFreshScrub(world.State, world.Shard) };
        var backup = new { Shards = world.Backup?.Shards.Values, Workers = world.Backup?.Workers.Values };
        var isTrusting = world.State.Settings.TrustsReplicas;
        object[] parts = [content, backup, world.State.Freeze is null, world.SlowScrub is null, isTrusting];
        return BinaryPrimitives.ReadUInt128LittleEndian(
            SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(parts, options)));
    }

    private void Normalize(JsonTypeInfo type)
    {
        foreach (var property in type.Properties.ToArray())
        {
            if (property.PropertyType == typeof(CodedMessage) || property.Name.EndsWith("Revision", StringComparison.Ordinal))
            {
                type.Properties.Remove(property);
            }
            else if (property.Name.EndsWith("UnixMs", StringComparison.Ordinal) && property.Get is { } getTime)
            {
                property.Get = owner => getTime(owner) is long unixMs and not 0 ? Math.Min(nowUnixMs - unixMs, World.LongestTimeoutMs) + 1 : getTime(owner);
            }
        }
    }
}
