using System.Collections.Immutable;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Transport;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Replication.Proposals;

/// <summary>
/// On the leader: keeps a state that may have been reset to older data from giving out its next shard id. Until
/// <see cref="LocalPeer.HasUnusedShardIds"/> is set, each entry that may create shards begins with a skip.
/// </summary>
internal sealed class RestartGuard(RaftNode node, Func<PlacementSnapshot> getState)
{
    private readonly Lock gate = new();
    private (long Term, SkipIdsAfterRestart Skip)? planned;

    /// <summary>Notes that this node has founded the cluster, which therefore has no older data.</summary>
    public void RecordFounding() => node.Local.HasUnusedShardIds = true;

    /// <summary>Whether the proposals might give out ids of a lost state.</summary>
    public bool IsNeededFor(ImmutableArray<Proposal> proposals) =>
        !node.Local.HasUnusedShardIds && proposals.Any(static proposal => proposal.Command.MayCreateShards());

    /// <summary>Waits until the state shows all that earlier leaders have written.</summary>
    /// <returns>False if the proposals must be sent again later.</returns>
    public async Task<bool> TryCatchUpAsync(CancellationToken cancellationToken)
    {
        try
        {
            await node.WaitForApplyAsync(node.CommitIndex, cancellationToken);
            return true;
        }
        catch (NodeFailedException)
        {
            // The watchdog reports the cause.
            return false;
        }
    }

    /// <summary>Returns the command to put in front.</summary>
    /// <remarks>Racing entries get the same one, because the state may already show the skip of the first.</remarks>
    public SkipIdsAfterRestart PlanSkip(long term)
    {
        lock (gate)
        {
            if (planned?.Term != term)
            {
                planned = (term, new SkipIdsAfterRestart(getState().NextShardId));
            }

            return planned.Value.Skip;
        }
    }

    /// <summary>Ends the guard if the applied entry has moved the counter. A refused creation has not.</summary>
    public void RecordApplied(SkipIdsAfterRestart skip)
    {
        if (getState().NextShardId != skip.NextShardId)
        {
            node.Local.HasUnusedShardIds = true;
            return;
        }

        lock (gate)
        {
            planned = null;
        }
    }
}
