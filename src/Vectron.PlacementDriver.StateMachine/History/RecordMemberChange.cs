using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.History;

/// <summary>Adds a change of the driver's nodes to the history. Raft has already carried it out.</summary>
/// <param name="Change">What happened to the node.</param>
/// <param name="NodeId">The node.</param>
public sealed record RecordMemberChange(MemberChange Change, ulong NodeId) : Command
{
    /// <inheritdoc/>
    public override string? Validate() => Enum.IsDefined(Change) ? null : "kind of member change is unknown";

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() =>
        Change is MemberChange.Lost or MemberChange.Returned ? Level14.DetailedHistory : Level12.HistoryActors;

    /// <summary>Whether the last word of the history on a node is that it was lost.</summary>
    public static bool IsLostIn(HistoryLedger history, ulong nodeId)
    {
        var (lost, returned) = (MessageCode.NodeLost.With(nodeId), MessageCode.NodeReturned.With(nodeId));
        var last = history.Entries.LastOrDefault(entry => entry.Text.Equals(lost) || entry.Text.Equals(returned));
        return last?.Text.Equals(lost) == true;
    }

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        var code = Change switch
        {
            MemberChange.Added => MessageCode.NodeAdded,
            MemberChange.Removed => MessageCode.NodeRemoved,
            MemberChange.Readmitted => MessageCode.NodeReadmitted,
            MemberChange.Lost => MessageCode.NodeLost,
            MemberChange.Returned => MessageCode.NodeReturned,
            _ => MessageCode.LeadershipHandedOver,
        };
        draft.AddHistoryEntry(HistorySubject.Cluster, code.With(NodeId));
        return CommandOutcome.Accepted();
    }
}
