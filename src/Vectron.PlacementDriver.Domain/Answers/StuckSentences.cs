using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Validation;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>Reports shards that need another replica while no move can give them one.</summary>
internal static class StuckSentences
{
    /// <summary>Describes a state in which no move is planned or on its way. Walks over all shards.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="isSupposed">Whether it is a supposition, which <c>explain</c> knows nothing about.</param>
    /// <returns>Null when no shard lacks a replica.</returns>
    public static string? Of(PlacementSnapshot snapshot, bool isSupposed)
    {
        if (snapshot.Freeze is not null)
        {
            return null;
        }

        var count = 0;
        Shard? first = null;
        foreach (var shard in snapshot.Shards.Values)
        {
            if (shard is { Retiring: false, Bootstrapped: true } && NeedsReplica(snapshot, shard))
            {
                count++;
                first ??= shard;
            }
        }

        return first is null
            ? null
            : Sentence.Of($"Nothing can move, though {Wording.Count(count, "shard")} {(isSupposed ? "would need" : count == 1 ? "needs" : "need")} another replica, first shard {first.Id}")
                + (isSupposed ? "." : Sentence.Of($": explain {first.Id} says why."));
    }

    private static bool NeedsReplica(PlacementSnapshot snapshot, Shard shard) =>
        shard.Replicas.Length < shard.ReplicationFactor
        || shard.Replicas.Any(id => snapshot.IsDead(shard, id) || snapshot.Workers[id].IsDraining);
}
