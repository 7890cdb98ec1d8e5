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
    // Worker ids start at 1.
    private const ulong NoWorker = 0;

    // How long the worker waits for a group to commit a change.
    private static readonly TimeSpan ChangeTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ChangeDuration = TimeSpan.FromMilliseconds(50);

    // A real leader is blocked for this long by a new voter that costs its group the majority.
    private static readonly TimeSpan BlockedDuration = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    // ApplyAssignments fills this queue from each list. The current shard stays at its head until no change is left.
    private readonly Queue<Assignment> assignmentsToReconcile = [];

    // The workers for which a change of the current shard has timed out. They are skipped until the next list arrives.
    private readonly HashSet<ulong> failedTargets = [];

    // The change of the current shard that is retried until it commits or times out; null between changes.
    private PendingChange? currentChange;

    /// <summary>The members that the pending changes will remove from the groups that this worker leads.</summary>
    public List<(ulong ShardId, ulong WorkerId)> FindLeavingMembers()
    {
        var leavingMembers = new List<(ulong, ulong)>();
        foreach (var assignment in assignmentsToReconcile)
        {
            if (!assignment.Replicas.IsEmpty && FindGroupIfLeader(assignment.ShardId) is { } group)
            {
                var leavingIds = group.Members.Keys.Where(id => !assignment.Replicas.Contains(id));
                leavingMembers.AddRange(leavingIds.Select(id => (assignment.ShardId, NodeIds.GetWorkerId(id))));
            }
        }

        return leavingMembers;
    }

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

            var outcome = TryApplyChange(assignment, currentChange);
            if (outcome.IsCommitted)
            {
                var addedVoter = currentChange.Kind is PendingChangeKind.Add or PendingChangeKind.Promote;
                currentChange = null;
                HurryAfterChange(assignment.ShardId, now);
                return addedVoter && FindGroupIfLeader(assignment.ShardId) is null ? BlockedDuration : ChangeDuration;
            }

            if (!outcome.IsRejected && now < currentChange.Deadline)
            {
                var timeLeft = currentChange.Deadline - now;
                return timeLeft > RetryDelay ? RetryDelay : timeLeft;
            }

            // Abort the change. The next assignment list will request the change again.
            tally.CountFailedChange();
            if (currentChange.Kind == PendingChangeKind.Transfer)
            {
                groups.RecordFailedTransfer(assignment.ShardId);
            }

            failedTargets.Add(currentChange.TargetId);
            if (outcome.IsRejected || currentChange.Kind == PendingChangeKind.Promote)
            {
                // Like the real worker, it removes no member after a refused addition, or a failed promotion.
                assignmentsToReconcile.Dequeue();
                failedTargets.Clear();
            }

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

        var group = FindGroupIfLeader(assignment.ShardId);
        if (group is null)
        {
            return null;
        }

        var deadline = now + ChangeTimeout;
        if (!assignment.Replicas.Contains(group.Leader))
        {
            return FindTransfer(assignment, group, deadline);
        }

        return FindAddition(assignment, group, deadline)
            ?? FindRemoval(assignment, group, deadline)
            ?? FindPreferredTransfer(assignment, group, deadline: now);
    }

    // The real worker does not wait for such a transfer, so it has no time to succeed later.
    private PendingChange? FindPreferredTransfer(Assignment assignment, GroupView group, DateTimeOffset deadline) =>
        Profile.TransfersLeadership
        && assignment.PreferredLeaderId is { } id
        && id != group.Leader
        && group.HasVoter(id)
        && !failedTargets.Contains(id)
            ? new PendingChange(PendingChangeKind.Transfer, id, RaftAddress: "", deadline)
            : null;

    private PendingChange? FindTransfer(Assignment assignment, GroupView group, DateTimeOffset deadline)
    {
        var assignedMembers = assignment.Replicas.Where(group.HasVoter);
        var newLeaderId = assignedMembers.FirstOrDefault(id => !failedTargets.Contains(id), NoWorker);
        if (newLeaderId == NoWorker)
        {
            return null;
        }

        return new PendingChange(PendingChangeKind.Transfer, newLeaderId, RaftAddress: "", deadline);
    }

    private PendingChange? FindAddition(Assignment assignment, GroupView group, DateTimeOffset deadline)
    {
        foreach (var replicaId in assignment.Replicas)
        {
            var isLearner = Profile.SupportsLearners && assignment.LearnerId == replicaId;
            if (group.Learners.Contains(replicaId) && !isLearner)
            {
                return new PendingChange(PendingChangeKind.Promote, replicaId, RaftAddress: "", deadline);
            }

            var isMember = group.Members.ContainsKey(replicaId);
            if (isMember || failedTargets.Contains(replicaId))
            {
                continue;
            }

            // The worker looks up even a new member's address in InitialMembers, and skips a replica that has none.
            if (assignment.InitialMembers.TryGetValue(replicaId, out var address))
            {
                var kind = isLearner ? PendingChangeKind.AddLearner : PendingChangeKind.Add;
                return new PendingChange(kind, replicaId, address, deadline);
            }
        }

        return null;
    }

    private PendingChange? FindRemoval(Assignment assignment, GroupView group, DateTimeOffset deadline)
    {
        bool IsRemovable(ulong id) => !assignment.Replicas.Contains(id) && !failedTargets.Contains(id);

        var memberId = group.Members.Keys.FirstOrDefault(IsRemovable, NoWorker);
        if (memberId == NoWorker)
        {
            return null;
        }

        return new PendingChange(PendingChangeKind.Remove, memberId, RaftAddress: "", deadline);
    }

    private GroupChangeResult TryApplyChange(Assignment assignment, PendingChange pending)
    {
        var shardId = assignment.ShardId;
        var targetId = pending.TargetId;
        var outcome = pending.Kind switch
        {
            PendingChangeKind.Add => groups.TryAddMember(shardId, Id, targetId, pending.RaftAddress, assignment.Epoch),
            PendingChangeKind.AddLearner =>
                groups.TryAddLearner(shardId, Id, targetId, pending.RaftAddress, assignment.Epoch),
            PendingChangeKind.Promote => groups.TryPromote(shardId, Id, targetId, assignment.Epoch),
            PendingChangeKind.Remove => groups.TryRemoveMember(shardId, Id, targetId, assignment.Epoch),
            _ => groups.TryTransferLeadership(shardId, Id, targetId),
        };
        RecordProblemIfNew(outcome.Problem);
        if (outcome.IsReturn)
        {
            tally.CountReturn();
        }

        if (outcome.IsCommitted)
        {
            RecordCompleted(assignment, pending);
        }

        return outcome;
    }

    private void RecordCompleted(Assignment assignment, PendingChange completed)
    {
        switch (completed.Kind)
        {
            case PendingChangeKind.Add or PendingChangeKind.AddLearner:
                tally.CountAddedMember();
                break;
            case PendingChangeKind.Remove:
                tally.CountRemovedMember();
                break;
            case PendingChangeKind.Promote:
                tally.CountPromotion();
                break;
            case PendingChangeKind.Transfer:
                unsentAcks.Add(new ShardLeaderTransferAck
                {
                    ShardId = assignment.ShardId,
                    FromNodeId = runningReplicas[assignment.ShardId].NodeId,
                    ToNodeId = completed.TargetId,
                    ShardEpoch = assignment.Epoch,
                });
                break;
        }
    }

    private void RecordProblemIfNew(string? problem)
    {
        if (problem is not null && !problems.Contains(problem))
        {
            problems.Add(problem);
        }
    }

    private void ForgetPendingChanges()
    {
        assignmentsToReconcile.Clear();
        failedTargets.Clear();
        currentChange = null;
    }
}
