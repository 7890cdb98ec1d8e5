using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>
/// Searches a replica for the vector that the driver stores with its poor index, and chooses such a vector for a new
/// finding. The finding thus outlasts the scrubber's memory.
/// </summary>
internal sealed class MissedVectorCheck(CopyProbe replica, ShardCopies shard)
{
    private const int MaxCandidates = OldVectorCheck.MissesOfPoorIndex;
    private const int NearbyQueries = 2;

    // The second search serves if equal vectors, or those with a larger dot product, fill the results of the first.
    private static readonly int[] ResultCounts = [OldVectorCheck.ResultCount, CopySearch.MaxResults];

    private readonly SearchRanking ranking = new(replica, shard.Distance);

    /// <summary>Runs after the other checks of the index, because it chooses among their misses.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var check = replica.Check;
        if (replica.Copy.MissedVectorId is { Length: > 0 } storedId)
        {
            if (await IsMissedAsync(storedId, cancellationToken))
            {
                check.MissedId = storedId;
                return;
            }

            check.SettledId = storedId;
        }

        if (!check.HasPoorIndex)
        {
            return;
        }

        // Short ids go first, because the driver does not store long ones.
        foreach (var id in check.MissedCandidateIds.OrderBy(id => id.Length).Take(MaxCandidates))
        {
            if (await IsMissedAsync(id, cancellationToken))
            {
                check.MissedId = id;
                return;
            }
        }
    }

    // False also if the vector is gone, if it belongs in no search's results, and after a failure of the replica.
    private async Task<bool> IsMissedAsync(string id, CancellationToken cancellationToken)
    {
        if (await replica.GetAsync(id, cancellationToken) is not { } stored)
        {
            return false;
        }

        foreach (var resultCount in ResultCounts)
        {
            var results = await replica.SearchAsync(stored.Vector_, resultCount, cancellationToken);
            if (results.Contains(id))
            {
                return false;
            }

            if (await ranking.ShouldHaveFoundItselfAsync(stored, results, resultCount, cancellationToken))
            {
                return !await IsFoundFromNearbyAsync(stored, results, cancellationToken);
            }
        }

        return false;
    }

    // Even a sound index misses a few vectors for one query, and does so every time. That must not keep a finding.
    private async Task<bool> IsFoundFromNearbyAsync(
        Vector sought, IReadOnlyList<string> neighbourIds, CancellationToken cancellationToken)
    {
        foreach (var neighbourId in neighbourIds.Take(NearbyQueries))
        {
            if (await replica.GetAsync(neighbourId, cancellationToken) is not { } neighbour)
            {
                continue;
            }

            var query = sought.Vector_.Zip(neighbour.Vector_, (own, other) => (0.75f * own) + (0.25f * other));
            var results = await replica.SearchAsync(query, OldVectorCheck.ResultCount, cancellationToken);
            if (results.Contains(sought.Id))
            {
                return true;
            }
        }

        return false;
    }
}
