using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Validation;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>Reports copies that lack vectors or might, and shards that stay in place because new replicas might be empty.</summary>
public static class CopySentences
{
    /// <summary>Describes present and future copies that are in doubt. Walks over all shards.</summary>
    /// <returns>Null when no replica is doubtful, and none would be.</returns>
    public static string? Of(PlacementSnapshot snapshot)
    {
        var (all, doubtful, unproven) = (0, 0, 0);
        Shard? first = null;
        foreach (var shard in snapshot.Shards.Values)
        {
            if (shard is { Retiring: false, Bootstrapped: true })
            {
                all++;
                doubtful += CopyRule.NewReplicaMayBeEmpty(snapshot, shard) || KeepsDeadReplica(snapshot, shard) ? 1 : 0;
                if (HasUnproven(snapshot, shard))
                {
                    unproven++;
                    first ??= shard;
                }
            }
        }

        var present = first is null ? null : DescribeUnproven(snapshot, first, unproven);
        var future = doubtful == 0
            ? null
            : Sentence.Of($"New replicas of {doubtful} of {all} shards might be empty, so these shards are not drained or balanced, and silent workers keep their replicas. {EnglishMessages.FutureCopiesAdvice}");
        return present is not null && future is not null ? $"{present}. {future}" : present ?? future;
    }

    /// <summary>Describes the copies that a scrub has marked. Walks over all shards.</summary>
    /// <returns>Null when there are none.</returns>
    public static string? OfMarked(PlacementSnapshot snapshot)
    {
        var (shards, hopeless, workers) = (new List<ulong>(), new List<ulong>(), new SortedSet<ulong>());
        foreach (var shard in snapshot.Shards.Values)
        {
            if (shard is { Retiring: false, MarkedCopies: not null } && FindMarked(snapshot, shard) is [_, ..] marked)
            {
                shards.Add(shard.Id);
                workers.UnionWith(marked);
                if (shard.Replicas.All(shard.IsMarkedOn))
                {
                    hopeless.Add(shard.Id);
                }
            }
        }

        return shards.Count == 0
            ? null
            : $"{Wording.Shards(shards)} {(shards.Count == 1 ? "lacks" : "lack")} vectors on {Wording.Workers(workers)}, as a scrub found"
                + (hopeless.Count == 0 ? "" : $". {Wording.Shards(hopeless)} {(hopeless.Count == 1 ? "has" : "have")} no complete replica, so gateways are sent to all");
    }

    /// <summary>The workers that hold a marked copy of a shard, ascending.</summary>
    public static ulong[] FindMarked(PlacementSnapshot snapshot, Shard shard) =>
        [.. (shard.MarkedCopies ?? []).Where(id => shard.Replicas.Contains(id) || snapshot.SearchOnlyWorkerIds.Contains(id))];

    /// <summary>Whether a shard that does not move has a replica that might lack vectors.</summary>
    public static bool HasUnproven(PlacementSnapshot snapshot, Shard shard) =>
        shard is { Retiring: false, Move: null } && FindUnproven(snapshot, shard) != 0;

    /// <summary>Whether a member of a shard's group is not known to hold all vectors. A restart alone raises no doubt.</summary>
    internal static bool IsUnproven(PlacementSnapshot snapshot, Shard shard, ulong workerId) =>
        shard.Bootstrapped
        && shard.Replicas.Contains(workerId)
        && !HealthOf.Copy(snapshot, shard, workerId).Allows(Permission.Redundancy)
        && snapshot.Workers[workerId] is { IsRetired: false };

    private static string DescribeUnproven(PlacementSnapshot snapshot, Shard first, int shards)
    {
        var worker = FindUnproven(snapshot, first);
        return Sentence.Of($"{Wording.Count(shards, "shard")} {(shards == 1 ? "has" : "have")} a replica that might lack vectors, such as shard {first.Id} on worker {worker}. ")
            + Sentence.Of($"Check it with vectron-pd scrub {QuotedText.Of(first.Collection)}, then run vectron-pd worker confirm {worker}");
    }

    private static ulong FindUnproven(PlacementSnapshot snapshot, Shard shard)
    {
        foreach (var id in shard.Replicas)
        {
            if (IsUnproven(snapshot, shard, id))
            {
                return id;
            }
        }

        return 0;
    }

    private static bool KeepsDeadReplica(PlacementSnapshot snapshot, Shard shard)
    {
        foreach (var id in shard.Replicas)
        {
            if (snapshot.IsDead(shard, id) && CopyRule.IsKeptInSilence(snapshot, shard, id))
            {
                return true;
            }
        }

        return false;
    }
}
