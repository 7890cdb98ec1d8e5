using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.History;

/// <summary>Adds the election of one of the driver's nodes to the history. The new leader proposes it.</summary>
/// <param name="NodeId">The leader.</param>
/// <param name="Term">Its Raft term.</param>
public sealed record RecordLeader(ulong NodeId, long Term) : Command
{
    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => Level13.LastingHistory;

    /// <summary>Whether the history has this election. Only the proposer asks that.</summary>
    public bool IsIn(HistoryLedger history)
    {
        var message = Describe();
        return history.Entries.Any(entry => entry.Text.Equals(message));
    }

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        draft.AddHistoryEntry(HistorySubject.Cluster, Describe());
        return CommandOutcome.Accepted();
    }

    private CodedMessage Describe() => MessageCode.LeaderElected.With(NodeId, Term);
}
