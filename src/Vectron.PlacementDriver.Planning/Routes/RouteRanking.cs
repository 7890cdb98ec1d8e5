using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Routes;

/// <summary>
/// Finds a shard's replicas with the best <see cref="RouteRank"/>. The tie-break compares copies in pairs, so it is no
/// part of the rank.
/// </summary>
internal static class RouteRanking
{
    /// <summary>Returns the shard's leader if it has the best possible rank; otherwise null.</summary>
    public static Worker? FindLeaderIfBestRanked(PlacementSnapshot snapshot, Shard shard)
    {
        if (!shard.Replicas.Contains(shard.LeaderId))
        {
            return null;
        }

        var leader = snapshot.FindWorker(shard.LeaderId);
        var isBestRanked = leader is not null
            && RouteRank.Of(snapshot.GetReplica(shard, leader)) == default
            && !FanOutRoutes.ReachesOutvotedCopy(snapshot, shard, leader);
        return isBestRanked ? leader : null;
    }

    /// <summary>Returns the workers of all replicas that share the shard's best rank, and win its tie-break.</summary>
    public static ImmutableArray<Worker> FindBestReplicas(PlacementSnapshot snapshot, Shard shard)
    {
        var bestReplicas = ImmutableArray.CreateBuilder<Worker>(shard.Replicas.Length);
        RouteRank bestRank = default;
        foreach (var id in shard.Replicas)
        {
            if (snapshot.FindWorker(id) is not { } worker)
            {
                continue;
            }

            var rank = RouteRank.Of(snapshot.GetReplica(shard, worker));
            if (bestReplicas.Count == 0 || rank.IsBetterThan(bestRank))
            {
                bestRank = rank;
                bestReplicas.Clear();
            }

            if (rank == bestRank)
            {
                bestReplicas.Add(worker);
            }
        }

        var tied = bestReplicas.DrainToImmutable();
        var fullest = shard.Scrub?.Differences is null ? tied : KeepFullestCopies(snapshot, shard, tied);
        return FanOutRoutes.KeepSound(snapshot, shard, fullest);
    }

    private static ImmutableArray<Worker> KeepFullestCopies(
        PlacementSnapshot snapshot, Shard shard, ImmutableArray<Worker> tied)
    {
        Replica[] distrusted =
            [.. tied.Select(worker => snapshot.GetReplica(shard, worker)).Where(replica => replica.HasEvidence)];
        var outdone = distrusted.Where(copy => distrusted.Any(other => ScrubDifferences.IsOutdoneBy(copy, other)));
        var fullest = tied.RemoveRange(outdone.Select(copy => copy.Worker!), ReferenceEqualityComparer.Instance);

        // Samples can make copies outdo each other in a circle.
        return fullest.IsEmpty ? tied : fullest;
    }
}
