using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

/// <summary>
/// Decides whether a heartbeat is steady, which means that it changes only routine data (see
/// <see cref="Worker.DiffersOnlyInHeartbeatData"/>) and needs no log entry. The leader answers steady heartbeats like reads, and
/// records many heartbeats in one entry (<see cref="RecordSteadyBeats"/>).
/// </summary>
public static class SteadyHeartbeat
{
    /// <summary>Applies a heartbeat to a draft that is then discarded, and sees what it changes.</summary>
    /// <param name="state">The state that the response will be based on.</param>
    /// <param name="heartbeat">What the worker reports.</param>
    /// <param name="bufferedWorker">The worker after its last steady heartbeat; null if there was none.</param>
    /// <param name="unixMs">The current time, by the cluster clock.</param>
    /// <returns>The worker after the heartbeat; null when the heartbeat has to go through the log.</returns>
    public static Worker? Evaluate(
        PlacementSnapshot state, RecordHeartbeat heartbeat, Worker? bufferedWorker, long unixMs)
    {
        if (state.Freeze is not null || heartbeat.Validate() is not null)
        {
            return null;
        }

        var stored = state.FindWorker(heartbeat.WorkerId);
        if (stored is null || !IsWorkerSettled(stored) || !AreShardsSettled(state, stored, out var absent))
        {
            return null;
        }

        var worker = stored.WithHeartbeatDataOf(bufferedWorker);
        var draft = new PlacementDraft(state, unixMs);
        draft.Put(worker);
        var outcome = heartbeat.Apply(draft);
        var isSteady = outcome.IsAccepted
            && draft.HasChangedOnlyHeartbeatData()
            && !ShowsThatMemberFellBehind(absent, draft, worker);
        return isSteady ? draft.FindWorker(worker.Id) : null;
    }

    /// <summary>The outcome of a steady heartbeat.</summary>
    /// <param name="worker">The result of <see cref="Evaluate"/>.</param>
    public static CommandOutcome GetOutcome(Worker worker) =>
        new(CodedMessage.Empty, worker.Id) { HeartbeatUnixMs = worker.LastHeartbeatUnixMs };

    // Nothing unusual may be going on with the worker, its shards or their other replicas. Otherwise even its routine
    // data may affect decisions about other workers, and must reach the log at once.
    private static bool IsWorkerSettled(Worker worker)
    {
        var isServingNormally = worker is
        {
            IsServing: true,
            IsDown: false,
            IsRetired: false,
            AreAssignmentsWithheld: false,
            IsInMaintenance: false,
            MovingShards.IsEmpty: true,
            RetiringShards.IsEmpty: true,
            HasJustRestarted: false,
        };
        return isServingNormally && RunningReplicas.RunsAllShards(worker) && ReplicaIndexes.AreTracked(worker);
    }

    // Also lists the members that take no part in their groups, which saves another pass over all members.
    private static bool AreShardsSettled(PlacementSnapshot state, Worker worker, out List<Replica> absentMembers)
    {
        absentMembers = [];
        if (state.Troubles.IsEmpty)
        {
            return true;
        }

        foreach (var id in worker.ShardIds)
        {
            if (state.FindShard(id) is not { Bootstrapped: true, ReshapeId: 0 } shard)
            {
                return false;
            }

            if (!state.Troubles.Concern(shard))
            {
                continue;
            }

            var namedNoLeader = state.GetReplica(shard, worker).OutsideSinceUnixMs is not null;
            if (namedNoLeader || !AreReplicasSettled(state.GetReplicas(shard), absentMembers))
            {
                return false;
            }
        }

        return true;
    }

    private static bool AreReplicasSettled(ShardReplicas replicas, List<Replica> absentMembers)
    {
        foreach (var replica in replicas)
        {
            // Buffered indexes reach the state late. Against them, a replica would seem to have caught up too soon.
            // One that takes no part is not catching up, and may stay cut off for days.
            if (!replica.TakesPart)
            {
                absentMembers.Add(replica);
            }
            else if (replica.IsBehind)
            {
                return false;
            }
        }

        return true;
    }

    // Suppose that worker 3 is away while workers 1 and 2 keep writing. One of their heartbeats is the first to show
    // that 3 can no longer catch up from the shard's log. That heartbeat needs a log entry at once, so that the driver
    // knows to distrust the copy when 3 returns.
    private static bool ShowsThatMemberFellBehind(List<Replica> absentMembers, PlacementDraft after, Worker sender)
    {
        foreach (var member in absentMembers)
        {
            var memberAfter = after.GetReplica(member.Shard, member.WorkerId);
            if (!MayBeTooFarBehindForLog(member) && MayBeTooFarBehindForLog(memberAfter))
            {
                return true;
            }

            // If the others restart, one missed write is enough, and a change of the driver's leader would lose it.
            if (sender.HasFullSnapshots && !LacksWrite(member) && LacksWrite(memberAfter))
            {
                return true;
            }
        }

        return false;
    }

    private static bool LacksWrite(in Replica replica) =>
        replica.ReachedIndex < CopyProof.GetHighestAppliedIndex(replica.State, replica.Shard);

    private static bool MayBeTooFarBehindForLog(in Replica replica) =>
        CopyEvidence.IsFarBehind(replica, replica.AppliedIndex) && MayLogBeCompacted(replica.State, replica.Shard);

    private static bool MayLogBeCompacted(IPlacementState state, Shard shard) =>
        CopyProof.GetHighestAppliedIndex(state, shard) >= CopyEvidence.CompactionStartIndex;
}
