using System.Collections.Immutable;
using System.Diagnostics;
using Vectron.PlacementDriver.StateMachine.Commands;

namespace Vectron.PlacementDriver.Replication.Proposals;

/// <summary>
/// The context object that a proposer attaches to a log entry. The local state machine stores the entry's outcomes in
/// it. After a leader change, the log may hand this object to the state machine together with another leader's entry at
/// the same index. So the outcomes are recorded only if the term and the first proposal's id also match.
/// </summary>
/// <param name="term">The leadership term that the entry was proposed in.</param>
/// <param name="firstProposalId">The id of the entry's first proposal.</param>
internal sealed class PendingBatch(long term, Guid firstProposalId)
{
    private AppliedBatch? applied;

    /// <summary>The trace span of the entry's commit; null when it is not traced.</summary>
    public Activity? TraceSpan { get; init; }

    /// <summary>The outcomes and the index, once this entry has been applied locally.</summary>
    public AppliedBatch? Applied => Volatile.Read(ref applied);

    /// <summary>Records the outcomes if the applied entry is the entry that was proposed.</summary>
    public void RecordIfMatching(long entryTerm, long index, CommandBatch batch, ImmutableArray<CommandOutcome> outcomes)
    {
        if (entryTerm == term && batch.Proposals[0].Id == firstProposalId)
        {
            Volatile.Write(ref applied, new AppliedBatch(index, outcomes));
        }
    }

    /// <summary>The result of the applied entry.</summary>
    internal sealed record AppliedBatch(long Index, ImmutableArray<CommandOutcome> Outcomes);
}
