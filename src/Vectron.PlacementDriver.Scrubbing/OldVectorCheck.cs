using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>
/// Searches a shard's replicas for vectors that earlier visits found. A new sample comes from searches, so it cannot
/// show that all replicas have stopped finding their older vectors.
/// </summary>
internal sealed class OldVectorCheck(IReadOnlyList<CopyProbe> replicas, ShardCopies shard, ScrubMemory memory)
{
    /// <summary>An index is poor if it misses this many of the oldest remembered vectors.</summary>
    public const int MissesOfPoorIndex = 8;

    /// <summary>Half of a shard's remembered vectors may change before the check must rely on younger ones.</summary>
    public const int VectorsPerShard = 2 * MissesOfPoorIndex;

    /// <summary>
    /// A worker reads older segments until it has twice as many candidates as it was asked for. So a search for more
    /// results would reach vectors that clients' searches miss.
    /// </summary>
    public const int ResultCount = 10;

    // One hit is not enough, because the vectors of one visit can lie in both old and young segments.
    private const int HitsOfGoodIndex = 5;

    private const int MaxIdLength = 1_024;
    private const int CandidatesPerVacancy = 2;

    /// <summary>Checks each replica, and replaces the deleted and updated vectors with some of the sample.</summary>
    public async Task RunAsync(IReadOnlyList<Vector> sample, CancellationToken cancellationToken)
    {
        var remembered = await DropChangedAsync(memory.Read(shard.ShardId), cancellationToken);
        if (remembered.Count >= MissesOfPoorIndex)
        {
            foreach (var replica in replicas)
            {
                var missedIds = await FindMissesAmongOldestAsync(replica, remembered, cancellationToken);
                if (missedIds.Count == MissesOfPoorIndex)
                {
                    replica.Check.MissesOldVectors = true;

                    // The sample's few misses may be those that even a sound index has.
                    replica.Check.MissedCandidateIds = missedIds;
                }
            }
        }

        await AddFromSampleAsync(remembered, sample, cancellationToken);
        memory.Store(shard.ShardId, remembered);
    }

    // It takes a majority to drop a vector, so that neither an outage nor a damaged copy erases the memory.
    private async Task<List<RememberedVector>> DropChangedAsync(
        List<RememberedVector> remembered, CancellationToken cancellationToken)
    {
        var kept = new List<RememberedVector>();
        foreach (var vector in remembered)
        {
            var values = await Task.WhenAll(replicas.Select(replica => replica.GetAsync(vector.Id, cancellationToken)));
            var answers = values.Where((_, i) => replicas[i].Failure is null);
            var changedCount = answers.Count(value => !vector.Matches(value));
            if (2 * changedCount <= replicas.Count)
            {
                kept.Add(vector);
            }
        }

        return kept;
    }

    // The oldest vectors decide. Otherwise young replacements would make a poor index look good.
    private async Task<List<string>> FindMissesAmongOldestAsync(
        CopyProbe replica, List<RememberedVector> oldestFirst, CancellationToken cancellationToken)
    {
        var ranking = new SearchRanking(replica, shard.Distance);
        var hitCount = 0;
        var missedIds = new List<string>();
        foreach (var vector in oldestFirst)
        {
            var stored = await replica.GetAsync(vector.Id, cancellationToken);
            if (stored is null || !vector.Matches(stored))
            {
                continue;
            }

            var results = await replica.SearchAsync(stored.Vector_, ResultCount, cancellationToken);
            if (results.Contains(vector.Id))
            {
                hitCount++;
            }
            else if (await ranking.ShouldHaveFoundItselfAsync(stored, results, ResultCount, cancellationToken))
            {
                missedIds.Add(vector.Id);
            }

            if (hitCount == HitsOfGoodIndex || missedIds.Count == MissesOfPoorIndex)
            {
                break;
            }
        }

        return missedIds;
    }

    // A vector is remembered only if it is found by the same search that later visits repeat.
    private async Task AddFromSampleAsync(
        List<RememberedVector> remembered, IReadOnlyList<Vector> sample, CancellationToken cancellationToken)
    {
        var candidates = sample
            .Where(vector => vector.Id.Length <= MaxIdLength && !remembered.Exists(known => known.Id == vector.Id))
            .Take(CandidatesPerVacancy * (VectorsPerShard - remembered.Count));
        foreach (var (i, vector) in candidates.Index())
        {
            var replica = replicas[i % replicas.Count];
            var results = await replica.SearchAsync(vector.Vector_, ResultCount, cancellationToken);
            if (results.Contains(vector.Id))
            {
                remembered.Add(RememberedVector.Of(vector));
            }

            if (remembered.Count == VectorsPerShard)
            {
                return;
            }
        }
    }
}
