using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.History;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>On a new leader: adds its election to the history.</summary>
internal sealed class LeaderAnnouncement(IReplicationHost replication) : IScheduledTask
{
    // The leader of the first term has replaced nobody.
    private const long FirstTerm = 1;

    private long announcedTerm = FirstTerm;

    /// <inheritdoc/>
    public Command? GetNextCommand()
    {
        var (status, state) = (replication.Status, replication.Current);
        if (status is not { Role: RaftRole.Leader, WaitingFor: "" } || status.Term <= announcedTerm)
        {
            return null;
        }

        announcedTerm = status.Term;

        // A proposal that seemed to fail may have been applied.
        var command = new RecordLeader(status.NodeId, status.Term);
        return command.IsIn(state.History) ? null : command;
    }

    /// <inheritdoc/>
    public void OnProposalFailed() => announcedTerm = FirstTerm;
}
