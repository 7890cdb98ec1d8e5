using System.Collections.Immutable;
using System.Diagnostics;
using Vectron.PlacementDriver.Domain;

namespace Vectron.PlacementDriver.Replication.Proposals;

/// <summary>
/// Travels with a log entry from the proposer to the local state machine, and receives the outcomes. The log may attach an old
/// batch to another leader's entry at the same index, so the outcomes are recorded only if the term and the id match too.
/// </summary>
/// <param name="term">The leadership term that the entry was proposed in.</param>
/// <param name="firstId">The id of the entry's first proposal.</param>
internal sealed class PendingBatch(long term, Guid firstId)
{
    private Stamp? stamp;

    /// <summary>The trace span of the entry's commit; null when it is not traced.</summary>
    public Activity? Trace { get; init; }

    /// <summary>The outcomes and the index, once this entry has been applied locally.</summary>
    public Stamp? Applied => Volatile.Read(ref stamp);

    /// <summary>Records the outcomes if the applied entry is the entry that was proposed.</summary>
    public void Offer(long entryTerm, long index, CommandBatch batch, ImmutableArray<CommandOutcome> outcomes)
    {
        if (entryTerm == term && batch.Proposals[0].Id == firstId)
        {
            Volatile.Write(ref stamp, new Stamp(index, outcomes));
        }
    }

    /// <summary>The result of the applied entry.</summary>
    internal sealed record Stamp(long Index, ImmutableArray<CommandOutcome> Outcomes);
}
