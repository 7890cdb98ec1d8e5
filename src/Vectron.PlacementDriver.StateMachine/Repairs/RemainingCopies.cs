using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.StateMachine.Repairs;

/// <summary>Checks that the other copies of a shard can do without a damaged one.</summary>
internal static class RemainingCopies
{
    // Without writes, a scrub would otherwise stay fresh for ever.
    private const long MaxScrubAgeMs = 3_600_000;

    /// <summary>Explains why the other copies are not all proven, live and equal; null if they are.</summary>
    public static CodedMessage? FindObstacle(Replica damaged) =>
        FindLastingObstacle(damaged)
        ?? FindFirst(List(damaged), MessageCode.RepairAwaitsMember, other => !other.KeepsUp || other.IsHung)

        // IsProven would accept the setting trust_replicas.
        ?? FindFirst(List(damaged), MessageCode.RepairAwaitsProof, other => other.Reason != CopyReason.None);

    /// <summary>Explains why only a new collection helps; null if a repair may.</summary>
    public static CodedMessage? FindLastingObstacle(Replica damaged)
    {
        var shard = damaged.Shard;
        Replica[] others = [.. List(damaged)];
        if (others.All(IsBeyondProof) || others.Any(other => other.IsMarked) || HaveDifference(shard, others))
        {
            return MessageCode.RepairWithoutSoundCopies.With(shard.Id, shard.Collection);
        }

        return FindFirst(others, MessageCode.RepairNeedsFullSnapshots, other => other.Worker?.HasFullSnapshots == false);

        // No scrub proves an unverified copy that lacks something. Only beside a proven one can it be confirmed.
        bool IsBeyondProof(Replica other) =>
            other.Reason > CopyReason.Doubt && shard.Scrub?.Lacks(other.WorkerId, damaged.WorkerId) == true;
    }

    /// <summary>Explains that no fresh scrub has compared all copies; null if one has.</summary>
    public static CodedMessage? FindNeedForScrub(IPlacementState state, Shard shard) =>
        HasFreshScrub(state, shard) ? null : MessageCode.RepairAwaitsScrub.With(shard.Id, shard.Collection);

    /// <summary>The replicas beside a damaged one.</summary>
    public static IEnumerable<Replica> List(Replica damaged) =>
        damaged.State.GetReplicas(damaged.Shard).Where(other => other.WorkerId != damaged.WorkerId);

    /// <summary>Returns a message about the first replica that matches; null if none does.</summary>
    public static CodedMessage? FindFirst(IEnumerable<Replica> replicas, MessageCode code, Func<Replica, bool> matches) =>
        replicas.Where(matches)
            .Select(replica => code.With(replica.WorkerId, replica.Shard.Id, replica.Shard.Collection))
            .FirstOrDefault();

    private static bool HaveDifference(Shard shard, Replica[] replicas) =>
        CopyDamage.GetDifferences(shard).Any(difference =>
            replicas.Any(one => one.WorkerId == difference.WorkerId)
            && replicas.Any(other => other.WorkerId == difference.HolderId));

    // An empty sample compares nothing, even if an operator has confirmed it. A restart can lose vectors.
    private static bool HasFreshScrub(IPlacementState state, Shard shard) =>
        shard is { NeedsScrub: false, Scrub: { WasEmpty: null } scrub }
        && SurplusRule.HasFreshScrub(state, shard)
        && state.ClockUnixMs - scrub.ComparedUnixMs <= MaxScrubAgeMs
        && !state.GetReplicas(shard).Any(replica => replica.Worker?.RegisteredUnixMs > scrub.ComparedUnixMs);
}
