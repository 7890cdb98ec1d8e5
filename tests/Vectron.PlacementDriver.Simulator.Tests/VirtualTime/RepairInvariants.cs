using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>
/// Fails a run in which a repair gives up the wrong copy, weakens too many shards, or needs an operator in a clear
/// case. It judges by the truth and by what the operator has asked for, and not by the driver's records of either.
/// </summary>
internal sealed class RepairInvariants
{
    public const string LimitReached = "four shards of a worker lack a voter";
    public const string UnaskedRemoval = "a copy goes unasked";
    public const string RequestedRemoval = "a copy goes on request";
    public const string OnlyCompleteCopyMarked = "the only complete copy is marked";
    public const string Restore = "a restore";

    private const int MaxWeakenedShardsPerWorker = 4;

    private readonly VirtualScenario run;
    private readonly bool doesOperatorWait;
    private readonly HashSet<(ulong ShardId, ulong WorkerId)> requested = [];
    private readonly HashSet<(ulong ShardId, ulong WorkerId)> wrongWhenMarked = [];
    private readonly HashSet<ulong> weakenedIds = [];
    private readonly HashSet<ulong> repairedIds = [];
    private bool wasRestored;

    /// <summary>Checks the run from now on.</summary>
    /// <param name="run">The run.</param>
    /// <param name="doesOperatorWait">Whether the operator leaves the driver time to repair by itself.</param>
    public RepairInvariants(VirtualScenario run, bool doesOperatorWait)
    {
        (this.run, this.doesOperatorWait) = (run, doesOperatorWait);
        run.Applied += Check;
        run.RepairRequested += CheckRequest;
    }

    /// <summary>Raised after each command, for each shard that is being repaired.</summary>
    public event Action<RepairStage, Shard>? InStage;

    private void Check(PlacementSnapshot before, PlacementSnapshot after)
    {
        if (before.Freeze is null && after.Freeze is not null)
        {
            wasRestored = true;
            requested.Clear();
            run.Reached.Add(Restore);
        }

        if (ReferenceEquals(before.Shards, after.Shards))
        {
            return;
        }

        foreach (var shard in after.Shards.Values.Where(shard => !shard.Retiring))
        {
            // The end of a freeze only adopts what the groups have done since the backup.
            if (before.Freeze is null && before.FindShard(shard.Id) is { } earlier)
            {
                NoteNewMarks(before, earlier, after, shard);
                CheckRemovals(before, earlier, shard);
            }

            NoteStage(shard);
        }

        CheckWeakenedShards(after);
    }

    private void NoteNewMarks(PlacementSnapshot before, Shard earlier, PlacementSnapshot after, Shard shard)
    {
        foreach (var id in shard.Replicas.Where(id => after.GetReplica(shard, id).IsMarked))
        {
            if (before.GetReplica(earlier, id).IsMarked)
            {
                continue;
            }

            var truth = run.GetTruth(shard.Id);
            if (!truth.IsRight(id))
            {
                wrongWhenMarked.Add((shard.Id, id));
            }
            else if (truth.FindKeysRightOnlyOn(id, shard.Replicas).Any())
            {
                run.Reached.Add(OnlyCompleteCopyMarked);
            }
        }
    }

    private void CheckRemovals(PlacementSnapshot before, Shard earlier, Shard shard)
    {
        // A repair that ends early can leave its removal to a trim.
        if (earlier.Move is not { Kind: MoveKind.CopyRepair or MoveKind.Trim, IsRollBack: false, SourceId: var id }
            || !earlier.Replicas.Contains(id)
            || shard.Replicas.Contains(id)
            || before.GetReplica(earlier, id).IsDead)
        {
            return;
        }

        repairedIds.Add(shard.Id);
        var wasRequested = requested.Remove((shard.Id, id));
        run.Reached.Add(wasRequested ? RequestedRemoval : UnaskedRemoval);
        if (!wasRequested)
        {
            CheckUnaskedRemoval(earlier, id);
        }

        wrongWhenMarked.Remove((shard.Id, id));
    }

    private void CheckUnaskedRemoval(Shard shard, ulong id)
    {
        var truth = run.GetTruth(shard.Id);
        var removal = $"the copy of shard {shard.Id} on worker {id} went unasked";
        if (truth.FindKeysRightOnlyOn(id, shard.Replicas).Any(WasSeen))
        {
            run.Fail($"{removal}, although a scrub had seen a write that no other copy has");
        }
        else if (shard.Move is { Kind: MoveKind.CopyRepair, TargetId: 0 })
        {
            run.Fail($"{removal}, before the shard had a new one");
        }
        else if (truth.IsRight(id) && shard.Move!.Kind == MoveKind.CopyRepair)
        {
            ExemptIf(wrongWhenMarked.Contains((shard.Id, id)), Exemption.HealedAfterMark, $"{removal}, and was whole");
        }

        bool WasSeen(ulong key) => shard.Replicas.Any(other => run.SeenLosses.Contains(truth.GetLoss(other, key)));
    }

    private void NoteStage(Shard shard)
    {
        var move = shard.Move is { IsRollBack: false } ? shard.Move : null;
        if (move is { Kind: MoveKind.CopyRepair, TargetId: 0 })
        {
            weakenedIds.Add(shard.Id);
        }
        else if (shard.Replicas.Length >= shard.ReplicationFactor && shard.Move?.Kind != MoveKind.FillUp)
        {
            weakenedIds.Remove(shard.Id);
        }

        var removesFirst = weakenedIds.Contains(shard.Id);
        if (move is not null && (move.Kind == MoveKind.CopyRepair || (removesFirst && move.Kind == MoveKind.FillUp)))
        {
            var stage = new RepairStage(removesFirst, move.Phase);
            run.Reached.Add(stage.ToString());
            InStage?.Invoke(stage, shard);
        }
    }

    private void CheckWeakenedShards(PlacementSnapshot state)
    {
        var shards = weakenedIds.Select(state.FindShard).OfType<Shard>().Where(shard => !shard.Retiring);
        foreach (var (workerId, count) in shards.SelectMany(shard => shard.Replicas).CountBy(id => id))
        {
            if (count > MaxWeakenedShardsPerWorker)
            {
                run.Fail($"{count} shards of worker {workerId} lack a voter for their repairs");
            }
            else if (count == MaxWeakenedShardsPerWorker)
            {
                run.Reached.Add(LimitReached);
            }
        }
    }

    // With a spare worker and a clear mark, the driver must have repaired the shard before a patient operator does.
    private void CheckRequest(ulong shardId, ulong workerId)
    {
        var shard = run.Driver.Current.Shards[shardId];
        var truth = run.GetTruth(shardId);
        var hasSpare = run.Cluster.Processes.Any(process => process.IsUsable && !shard.Replicas.Contains(process.Id));
        var onlyLacks = !truth.IsRight(workerId)
            && truth.FindWrongKeys(workerId).All(key => truth.FindValue(workerId, key) is null);
        var isClear = onlyLacks && shard.Replicas.All(id => id == workerId || truth.IsRight(id));
        if (!requested.Add((shardId, workerId)) || !doesOperatorWait || !hasSpare || !isClear)
        {
            return;
        }

        var failure = $"the clearly damaged copy of shard {shardId} on worker {workerId} needed an operator";
        if (wasRestored)
        {
            run.Exemptions.Add(Exemption.MarkBeforeRestore);
        }
        else if (repairedIds.Contains(shardId))
        {
            run.Exemptions.Add(Exemption.DamagedAgain);
        }
        else
        {
            ExemptIf(shard.LeaderId == workerId, Exemption.MarkedLeader, failure);
        }
    }

    private void ExemptIf(bool isExempt, Exemption exemption, string failure)
    {
        if (isExempt)
        {
            run.Exemptions.Add(exemption);
        }
        else
        {
            run.Fail(failure);
        }
    }
}
