using Vectron.PlacementDriver.Replication.Integrity;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Upgrades;

namespace Vectron.PlacementDriver.Replication.Diagnostics;

/// <summary>Reports this node's role and why it is not serving, for operators and health checks.</summary>
/// <remarks>A reason or a problem is the empty string if there is none.</remarks>
internal sealed class StatusReporter(
    RaftNode node, ReplicatedPlacement placement, Quarantine quarantine, UnreachableLeaderMonitor unreachableLeader,
    ulong nodeId)
{
    /// <summary>Why this node cannot serve until an operator intervenes.</summary>
    public string NeedsOperatorReason
    {
        get
        {
            if (node.History.ConflictReason is { Length: > 0 } conflict)
            {
                return conflict;
            }

            if (quarantine.Reason is { Length: > 0 } quarantineReason)
            {
                return quarantineReason;
            }

            if (node.Local.CopiedDirectoryReason is { Length: > 0 } copiedDirectoryReason)
            {
                return copiedDirectoryReason;
            }

            if (node.SecondCluster.IsDetected)
            {
                return node.SecondCluster.Reason;
            }

            if (node.Engine.WasRemoved)
            {
                return "this node was removed from the cluster: stop it";
            }

            if (!node.Local.IsAdmitted && HasMemberList)
            {
                return "this node is not a member of the cluster: add it with 'vectron-pd members add', or stop it";
            }

            return "";
        }
    }

    /// <summary>Whether this node cannot serve until an operator intervenes.</summary>
    public bool NeedsOperator => NeedsOperatorReason.Length > 0;

    /// <summary>Why this node cannot serve now, including causes that pass by themselves.</summary>
    private string NotServingReason
    {
        get
        {
            if (node.Failure.IsCompleted)
            {
                return "the log or the state machine failed; the process is stopping";
            }

            if (NeedsOperatorReason is { Length: > 0 } needsOperatorReason)
            {
                return needsOperatorReason;
            }

            if (!node.Local.IsAdmitted)
            {
                // This is the problem of the first start, or a general message while none is known.
                return node.FirstStart.WaitReason;
            }

            if (node.Disk.StallMessage is { Length: > 0 } stall)
            {
                return stall;
            }

            if (node.Leader is null)
            {
                return "no leader is known: an election is in progress, or a majority of the nodes cannot be reached"
                    + GetLookupHint() + GetAddressMismatchHint() + node.Local.ListenerHint + GetLevelHint();
            }

            if (unreachableLeader.Problem is { Length: > 0 } leaderProblem)
            {
                return leaderProblem;
            }

            if (ServingGate.FindLevelProblem(placement.Current) is { } levelProblem)
            {
                return levelProblem;
            }

            if (node.StateMachine.SnapshotProblem is { Length: > 0 } snapshotProblem)
            {
                return snapshotProblem;
            }

            return "";
        }
    }

    /// <summary>
    /// What keeps this node from joining the cluster at its first start. Empty until a problem is found, and again once
    /// the node is admitted.
    /// </summary>
    public string FirstStartProblem => node.Local.IsAdmitted ? "" : node.FirstStart.Problem;

    /// <summary>The reason to give a caller whose request could not be served. It is never empty.</summary>
    public string MessageForFailedCall => NotServingReason is { Length: > 0 } reason
        ? reason
        : "the leader cannot be reached, or it cannot reach a majority of the nodes; try again, or try another node";

    /// <summary>This node's role in the cluster.</summary>
    public RaftRole Role
    {
        get
        {
            var hasFailed = node.Failure.IsCompleted;
            var isLevelTooLow = ServingGate.FindLevelProblem(placement.Current) is not null;
            if (hasFailed || isLevelTooLow || NeedsOperator || !node.Local.IsAdmitted)
            {
                return RaftRole.Stopped;
            }

            if (node.IsLeader)
            {
                return RaftRole.Leader;
            }

            return node.Leader is null ? RaftRole.Candidate : RaftRole.Follower;
        }
    }

    private bool HasMemberList => node.Local.Members.Version != MemberListStore.NoVersion;

    private ulong LeaderIdOrZero => node.Leader?.Identity.NodeId ?? 0;

    /// <summary>Returns this node's current status.</summary>
    public RaftNodeStatus GetStatus() => new(
        nodeId, Role, node.Term, LeaderIdOrZero, node.LastIndex, node.CommitIndex, node.AppliedIndex, NotServingReason)
    {
        IsSecondCluster = node.SecondCluster.IsDetected,
    };

    private string GetLevelHint() =>
        ServingGate.FindLevelProblem(placement.Current) is { } problem ? $"; {problem}" : "";

    private string GetLookupHint() => string.Concat(
        node.Engine.Members.Select(member => member.UnansweredLookup).OfType<string>().Select(text => $"; {text}"));

    private string GetAddressMismatchHint()
    {
        if (node.Local.FormerAddress is not { } formerAddress)
        {
            return "";
        }

        return $"; the other nodes expect this node at {formerAddress}, but it runs at {node.Local.Identity.Address}: "
            + "restart it at the old address, or list the current address of every member in -initial-members on all "
            + "nodes and restart them. That needs no leader";
    }
}
