using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Legacy;

/// <summary>
/// Below <see cref="Level13.ComparedCounts"/>, equal vector counts proved a copy. That was wrong, because the clone of
/// a leader that has missed only updates has the right count too. From that level on, every answer here is negative.
/// </summary>
internal static class Level12CountProof
{
    /// <summary>
    /// The count that may serve as a proof; null if the replica reports none. A count of 0 is returned as null too,
    /// because protocol buffers send a missing count as 0.
    /// </summary>
    public static long? FindCount(in Replica replica) =>
        replica.Worker is { } worker && replica.State.FeatureLevel < Level13.ComparedCounts
            ? replica.State.CopyRules.GetVectorCount(worker, replica.Shard)
            : null;

    /// <summary>Whether counts prove a copy that joined late. One that was away may have old values.</summary>
    public static bool Proves(Replica replica)
    {
        if (replica is not { Reason: CopyReason.Late, Shard.Replicas.Length: > 1 } || FindCount(replica) is null)
        {
            return false;
        }

        var replicas = replica.State.GetReplicas(replica.Shard);
        if (replicas.Any(other => other.IsProven && HaveEqualCounts(replica, other)))
        {
            return true;
        }

        // The copy is also proven if all copies are late and report equal counts, because then no better copy exists.
        return !replicas.Any(other => other.Reason != CopyReason.Late || !HaveEqualCounts(replica, other));
    }

    /// <summary>
    /// Whether two replicas report the same number of vectors at the same log index, as far as their indexes are known.
    /// The other replica's count must be current, because new writes could bring an empty copy up to an old count.
    /// </summary>
    public static bool HaveEqualCounts(in Replica replica, in Replica other)
    {
        var isCountCurrent = other is { IsLive: true, IsHung: false };
        if (!isCountCurrent || FindCount(other) != FindCount(replica))
        {
            return false;
        }

        var isEitherIndexUnknown = other.AppliedIndex == 0 || replica.AppliedIndex == 0;
        return isEitherIndexUnknown || other.AppliedIndex == replica.AppliedIndex;
    }

    /// <summary>Whether a proven replica reports a vector count with which a new replica can be compared.</summary>
    public static bool HasReferenceCount(IPlacementState state, Shard shard) =>
        state.GetReplicas(shard).Any(replica => FindCount(replica) is not null && replica.IsProven);
}
