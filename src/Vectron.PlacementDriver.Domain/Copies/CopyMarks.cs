using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>
/// Rules for copies that a scrub has marked because they lack vectors. The rules apply regardless of
/// <c>trust_replicas</c>. A mark can block the removal of a replica but never triggers one, because a marked replica
/// may still hold vectors that no other replica has.
/// </summary>
internal static class CopyMarks
{
    /// <summary>Returns the worker id of a shard's first marked replica; 0 for none.</summary>
    public static ulong FindMarkedReplica(Shard shard)
    {
        foreach (var id in shard.GetMarkedWorkerIds())
        {
            if (shard.Replicas.Contains(id))
            {
                return id;
            }
        }

        return 0;
    }
}
