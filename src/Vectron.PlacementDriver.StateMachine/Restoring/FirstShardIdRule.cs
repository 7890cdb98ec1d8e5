using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Restoring;

/// <summary>Chooses the id of a cluster's first shard.</summary>
/// <remarks>
/// A worker knows its vectors only by the shard's id. If all clusters counted from the same id, a collection would
/// find the vectors of an earlier cluster on the workers' disks.
/// </remarks>
internal static class FirstShardIdRule
{
    /// <summary>The first id stays below this, so that restores and freezes have room to skip ids.</summary>
    public const ulong Limit = 1 << 30;

    // A first id is a number of thousands plus one, so people can tell the first shards apart by their last digits.
    private const ulong Step = 1000;

    // Clusters that count from 1 stay far below this, even after a dozen restores.
    private const ulong Lowest = 100_000_000;

    /// <summary>Chooses the first id, unless the cluster has ever had a shard.</summary>
    /// <param name="draft">The state, just before it gives out the ids of a new collection.</param>
    /// <param name="requestedId">The id that an operator has asked for; null for none.</param>
    public static void ChooseIfNeeded(PlacementDraft draft, ulong? requestedId)
    {
        if (draft.FeatureLevel < Level12.DistinctShardIds || LostShards.Of(draft).HasHadShard)
        {
            return;
        }

        if (requestedId is { } id)
        {
            draft.BeginShardIdsAt(id);
        }
        else if (draft.Identity is not null)
        {
            draft.BeginShardIdsAt(Derive(draft));
        }
    }

    /// <summary>Returns what is wrong with a requested first id; null if nothing is.</summary>
    public static string? Validate(ulong? id) =>
        id is 0 or >= Limit ? InvariantText.Of($"first shard id {id} must be from 1 to {Limit - 1}") : null;

    /// <summary>Returns bytes from which ids can be derived that no other cluster is likely to choose.</summary>
    /// <remarks>The time counts too, because nodes that are reset to an earlier copy keep their random id.</remarks>
    public static byte[] GetSeed(PlacementDraft draft) =>
        SHA256.HashData(Encoding.UTF8.GetBytes(InvariantText.Of($"{draft.Identity?.Uid} {draft.ClockUnixMs}")));

    private static ulong Derive(PlacementDraft draft)
    {
        var steps = BinaryPrimitives.ReadUInt64BigEndian(GetSeed(draft)) % ((Limit - Lowest) / Step);
        var derivedId = Lowest + (steps * Step) + 1;

        // After the sign of a lost state, the ids stay above all that this state may have used.
        var lowestUnskippedId = ((draft.NextShardId + Step - 2) / Step * Step) + 1;
        return Math.Max(derivedId, lowestUnskippedId);
    }
}
