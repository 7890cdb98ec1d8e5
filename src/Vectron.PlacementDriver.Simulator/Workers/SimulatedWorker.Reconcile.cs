using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>
/// In each group that the worker leads, it adds and removes members until they match the assigned replicas. Changes run
/// one at a time, additions before removals. A leader that is not an assigned replica transfers leadership first. The
/// worker sends no heartbeat until all changes are done.
/// </summary>
internal sealed partial class SimulatedWorker
{
    // How long the worker waits for a group to commit a change.
    private static readonly TimeSpan ChangeTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ChangeDuration = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly Queue<Assignment> assignmentsToReconcile = [];

    // The workers for which a change of the current shard has timed out. They are skipped until the next list arrives.
    private readonly HashSet<ulong> failedTargets = [];

    private PendingChange? currentChange;

    /// <summary>Carries out as many of the pending changes as are possible now.</summary>
    /// <returns>How long to wait before calling again; null when the next heartbeat may be sent.</returns>
    public TimeSpan? ApplyPendingChanges(DateTimeOffset now)
    {
        while (assignmentsToReconcile.TryPeek(out var assignment))
        {
            currentChange ??= FindNextChange(assignment, now);
            if (currentChange is null)
            {
                assignmentsToReconcile.Dequeue();
                failedTargets.Clear();
                continue;
            }

            if (TryApplyChange(assignment, currentChange))
            {
                currentChange = null;
                return ChangeDuration;
            }

            if (now < currentChange.Deadline)
            {
                return now + RetryDelay < currentChange.Deadline ? RetryDelay : currentChange.Deadline - now;
            }

            // Abort the change. The next assignment list will request the change again.
            tally.CountFailedChange();
            failedTargets.Add(currentChange.TargetId);
            currentChange = null;
        }

        return null;
    }

    private PendingChange? FindNextChange(Assignment assignment, DateTimeOffset now)
    {
        if (assignment.Replicas.IsEmpty)
        {
            return null;
        }

        var group = groups.GetView(assignment.ShardId);
        if (group is null || group.Leader != Id)
        {
            return null;
        }

        if (!assignment.Replicas.Contains(Id))
        {
            // Worker ids start at 1, so FirstOrDefault returns 0 only if no worker qualifies.
            var newLeader = assignment.Replicas.FirstOrDefault(id => group.Members.ContainsKey(id) && !failedTargets.Contains(id));
            return newLeader == 0 ? null : CreateChange(PendingChangeKind.Transfer, newLeader, "");
        }

        foreach (var replicaId in assignment.Replicas)
        {
            // A replica whose address is not in the assignment cannot be added, so it is skipped.
            var shouldAdd = !group.Members.ContainsKey(replicaId) && !failedTargets.Contains(replicaId);
            if (shouldAdd && assignment.InitialMembers.TryGetValue(replicaId, out var address))
            {
                return CreateChange(PendingChangeKind.Add, replicaId, address);
            }
        }

        var extraMemberId = group.Members.Keys.FirstOrDefault(id => !assignment.Replicas.Contains(id) && !failedTargets.Contains(id));
        return extraMemberId == 0 ? null : CreateChange(PendingChangeKind.Remove, extraMemberId, "");

        PendingChange CreateChange(PendingChangeKind kind, ulong target, string address) =>
            new(kind, target, address, now + ChangeTimeout);
    }

    private bool TryApplyChange(Assignment assignment, PendingChange pending)
    {
        var outcome = pending.Kind switch
        {
            PendingChangeKind.Add => groups.TryAddMember(assignment.ShardId, Id, pending.TargetId, pending.RaftAddress, assignment.Epoch),
            PendingChangeKind.Remove => groups.TryRemoveMember(assignment.ShardId, Id, pending.TargetId, assignment.Epoch),
            _ => groups.TryTransferLeadership(assignment.ShardId, Id, pending.TargetId),
        };
        RecordProblem(outcome);
        if (outcome.IsCommitted)
        {
            RecordCompleted(assignment, pending);
        }

        return outcome.IsCommitted;
    }

    private void RecordCompleted(Assignment assignment, PendingChange completed)
    {
        switch (completed.Kind)
        {
            case PendingChangeKind.Add:
                tally.CountAddedMember();
                break;
            case PendingChangeKind.Remove:
                tally.CountRemovedMember();
                break;
            default:
                unsentAcks.Add(new ShardLeaderTransferAck
                {
                    ShardId = assignment.ShardId,
                    FromNodeId = Id,
                    ToNodeId = completed.TargetId,
                    ShardEpoch = assignment.Epoch,
                });
                break;
        }
    }

    private void RecordProblem(GroupChangeResult outcome)
    {
        if (outcome.Problem is { } problem && !problems.Contains(problem))
        {
            problems.Add(problem);
        }
    }
}
