using System.Collections.Immutable;

namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>
/// The other candidates in a candidate's latest replica sets. A replica set lists the workers that hold one shard.
/// Placement uses the sets to vary which workers hold shards together. That need not be exact, so older sets are
/// dropped.
/// </summary>
/// <param name="pool">The pool of the candidate.</param>
/// <param name="ownId">The id of the candidate.</param>
/// <param name="expectedSetCount">How many sets to make room for.</param>
internal sealed class RecentPartners(CandidatePool pool, ulong ownId, int expectedSetCount)
{
    /// <summary>How many replica sets are remembered.</summary>
    public const int MaxReplicaSets = 128;

    private const int TypicalPartnersPerSet = 2;

    private readonly Queue<(int PartnerCount, bool IsFirst)> sets = new(expectedSetCount);

    // The partners' positions in the pool, set after set. They are looked up once, and read for every new shard.
    private readonly Queue<int> positions = new(expectedSetCount * TypicalPartnersPerSet);

    /// <summary>The number of sets that start with the candidate. A shard's first replica tends to lead it.</summary>
    public int FirstReplicaCount { get; private set; }

    /// <summary>Adds a replica set, which must not be empty.</summary>
    public void Add(ImmutableArray<ulong> replicaSet)
    {
        if (sets.Count == MaxReplicaSets)
        {
            DropOldestSet();
        }

        var countBefore = positions.Count;
        foreach (var id in replicaSet)
        {
            if (id != ownId && pool.IndexOf(id) is >= 0 and var position)
            {
                positions.Enqueue(position);
            }
        }

        var isFirst = replicaSet[0] == ownId;
        sets.Enqueue((positions.Count - countBefore, isFirst));
        FirstReplicaCount += isFirst ? 1 : 0;
    }

    /// <summary>Raises the count at each partner's position in the pool by the number of its sets.</summary>
    /// <remarks>For worker 1 with the sets {1, 2, 3} and {1, 2, 4}, worker 2 gets two, and 3 and 4 get one.</remarks>
    public void AddTo(int[] counts)
    {
        foreach (var position in positions)
        {
            counts[position]++;
        }
    }

    private void DropOldestSet()
    {
        var (partnerCount, isFirst) = sets.Dequeue();
        FirstReplicaCount -= isFirst ? 1 : 0;
        for (var i = 0; i < partnerCount; i++)
        {
            _ = positions.Dequeue();
        }
    }
}
