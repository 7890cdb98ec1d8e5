using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>
/// Makes the membership of each group that the worker leads match the assigned replicas. Changes run one at a time,
/// additions before removals. A leader that is not an assigned replica transfers leadership first. The worker sends no
/// heartbeat until all changes are done.
/// </summary>
internal sealed partial class SimulatedWorker
{
    // How long the worker waits for a group to commit a change.
    private static readonly TimeSpan ChangeTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ChangeDuration = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private readonly Queue<Assignment> toReconcile = [];
    private readonly HashSet<ulong> failedTargets = [];
    private PendingChange? change;

    /// <summary>Carries out as many of the pending changes as are possible now.</summary>
    /// <returns>How long to wait before calling again; null when the next heartbeat may be sent.</returns>
    public TimeSpan? Work(DateTimeOffset now)
    {
        while (toReconcile.TryPeek(out var item))
        {
            change ??= NextChange(item, now);
            if (change is null)
            {
                toReconcile.Dequeue();
                failedTargets.Clear();
                continue;
            }

            if (TryChange(item, change))
            {
                change = null;
                return ChangeDuration;
            }

            if (now < change.Deadline)
            {
                return now + RetryPause < change.Deadline ? RetryPause : change.Deadline - now;
            }

            // Abort the change. The next assignment list will request the change again.
            tally.CountFailedChange();
            failedTargets.Add(change.Target);
            change = null;
        }

        return null;
    }

    private PendingChange? NextChange(Assignment item, DateTimeOffset now)
    {
        if (item.Replicas.IsEmpty || groups.View(item.ShardId) is not { } group || group.Leader != Id)
        {
            return null;
        }

        if (!item.Replicas.Contains(Id))
        {
            var newLeader = item.Replicas.FirstOrDefault(id => group.Members.ContainsKey(id) && !failedTargets.Contains(id));
            return newLeader == 0 ? null : Pending(PendingChangeKind.Transfer, newLeader, "");
        }

        foreach (var missing in item.Replicas)
        {
            // Without an address, the addition is skipped.
            if (!group.Members.ContainsKey(missing)
                && !failedTargets.Contains(missing)
                && item.InitialMembers.TryGetValue(missing, out var address))
            {
                return Pending(PendingChangeKind.Add, missing, address);
            }
        }

        var extra = group.Members.Keys.FirstOrDefault(id => !item.Replicas.Contains(id) && !failedTargets.Contains(id));
        return extra == 0 ? null : Pending(PendingChangeKind.Remove, extra, "");

        PendingChange Pending(PendingChangeKind kind, ulong target, string address) =>
            new(kind, target, address, now + ChangeTimeout);
    }

    private bool TryChange(Assignment item, PendingChange pending)
    {
        var outcome = pending.Kind switch
        {
            PendingChangeKind.Add => groups.TryAdd(item.ShardId, Id, pending.Target, pending.Address, item.Epoch),
            PendingChangeKind.Remove => groups.TryRemove(item.ShardId, Id, pending.Target, item.Epoch),
            _ => groups.TryTransfer(item.ShardId, Id, pending.Target),
        };
        RecordProblem(outcome);
        if (outcome.Done)
        {
            RecordCompleted(item, pending);
        }

        return outcome.Done;
    }

    private void RecordCompleted(Assignment item, PendingChange completed)
    {
        switch (completed.Kind)
        {
            case PendingChangeKind.Add:
                tally.CountAdded();
                break;
            case PendingChangeKind.Remove:
                tally.CountRemoved();
                break;
            default:
                unsentAcks.Add(new ShardLeaderTransferAck
                {
                    ShardId = item.ShardId,
                    FromNodeId = Id,
                    ToNodeId = completed.Target,
                    ShardEpoch = item.Epoch,
                });
                break;
        }
    }

    private void RecordProblem(GroupChange outcome)
    {
        if (outcome.Problem is { } problem && !problems.Contains(problem))
        {
            problems.Add(problem);
        }
    }
}
