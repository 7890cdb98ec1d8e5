using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>
/// Warns about shards whose replicas cannot move, because a new replica might receive a Raft snapshot without vectors.
/// See <see cref="CopyRules"/>.
/// </summary>
internal sealed class EmptySnapshotChecker : ShardChecker
{
    public override CheckDefinition Definition => Checks.Copies;

    public override bool CanBlockMoves => true;

    public override bool IsViolated(HealthContext context, in ShardTally tally)
    {
        var state = context.Snapshot;
        var shard = tally.Shard;
        var hasHadLeader = shard.Bootstrapped;
        if (!hasHadLeader)
        {
            return false;
        }

        // Warn about a shard whose replicas cannot move, unless the next election will solve that.
        var cannotMove = state.CopyRules.NewReplicaMayBeEmpty(state, shard) || KeepsDeadReplica(state, tally);
        return cannotMove && !NeedsOnlyAnElection(state, shard);
    }

    // Shard listings omit this violation.
    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) => null;

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds) => new(
        Severity.Warning,
        $"new replicas of {Wording.FormatShards(shardIds)} might be empty, "
            + "so the current replicas stay where they are, even if their worker is down; "
            + "see docs/appendices/vectron-workers.md",
        GetAdvice(context, shardIds))
    {
        Brief = $"new replicas of {CountShards(shardIds)} might be empty",
    };

    private static AdviceText GetAdvice(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        var state = context.Snapshot;
        if (!shardIds.All(id => CopyProof.HaveAllFullSnapshots(state, state.Shards[id])))
        {
            return "use workers that announce full_snapshots; once all do, run " + ShellCommand.Of("scrub --all");
        }

        return ScrubAdvice.Adapt(
            context,
            shardIds,
            "run " + ShellCommand.Of("scrub --all")
                + ", because only a leader whose copy is complete can fill a new replica");
    }

    // A dead replica is kept if its copy may still be needed and its replacement might be empty.
    private static bool KeepsDeadReplica(PlacementSnapshot state, in ShardTally tally) =>
        tally.LiveCount < tally.Shard.Replicas.Length && state.GetReplicas(tally.Shard).Any(IsDeadButKept);

    private static bool IsDeadButKept(Replica replica) =>
        replica.IsDead && replica.State.CopyRules.IsKeptWhileSilent(replica.State, replica.Shard, replica.WorkerId);

    // The leader sends the Raft snapshot, so CopyRules asks whether the leader can send all vectors. If the leader is
    // gone, the answer may be no only until the next election. Other checks report the missing leader.
    private static bool NeedsOnlyAnElection(PlacementSnapshot state, Shard shard)
    {
        if (state.IsLive(shard, shard.LeaderId))
        {
            return false;
        }

        var hasCandidate = shard.Replicas.Length > 1;
        return hasCandidate && CanEveryCandidateSendAllVectors(state, shard);
    }

    private static bool CanEveryCandidateSendAllVectors(PlacementSnapshot state, Shard shard)
    {
        foreach (var workerId in shard.Replicas)
        {
            // LeaderId may still name the old leader, which is no longer live.
            var isCandidate = workerId != shard.LeaderId;
            if (isCandidate && !CopyProof.CanSendAllVectors(state, shard, workerId))
            {
                return false;
            }
        }

        return true;
    }
}
