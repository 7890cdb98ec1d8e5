using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.StateMachine.Tests.Exhaustive;

// The rules for repairs of damaged copies. A set of writes has the same bits as ModelWorker.LostWrites.
internal sealed partial record SafetyRules
{
    /// <summary>Whether copies have lost writes, so that the rules and events of repairs apply.</summary>
    public bool ChecksRepairs { get; set; }

    /// <summary>The writes that a recorded scrub has read.</summary>
    public uint SeenWrites { get; set; }

    /// <summary>The writes that had been seen when the backup was taken.</summary>
    public uint SeenAtBackup { get; set; }

    /// <summary>The seen writes that the driver has forgotten in a restore.</summary>
    public uint ForgottenWrites { get; set; }

    /// <summary>The copy that an operator wants replaced; null for none.</summary>
    public CopyToRepair? Request { get; private set; }

    /// <summary>Notes a request that the driver has accepted.</summary>
    public void NoteRequest(CopyToRepair copy)
    {
        Request = copy with { Epoch = 0 };

        // The operator was shown all that the driver still knows.
        SeenWrites &= ~ForgottenWrites;
    }

    /// <summary>Notes that the operator has cancelled the repair.</summary>
    public void NoteCancellation() => Request = null;

    /// <summary>Notes a restore, which voids a request.</summary>
    public void NoteRestore(Shard restored)
    {
        (WasRestored, Request) = (true, null);
        ForgottenWrites |= SeenWrites & ~SeenAtBackup;

        // Only a mark in the backup warns the driver that it may have forgotten a verdict.
        if (restored.FindMarkedReplica() == 0)
        {
            SeenWrites &= ~ForgottenWrites;
        }
    }

    /// <summary>Checks the records of a repair, and that the driver says why it waits, once it is at rest.</summary>
    public void CheckRest(World world)
    {
        if (!ChecksRepairs)
        {
            return;
        }

        var shard = world.Shard;
        var recordedIds = (shard.DisputedCopies ?? []).Append(shard.Repair?.WorkerId ?? shard.Replicas[0]);
        if (!recordedIds.All(shard.Replicas.Contains))
        {
            Violation ??= ViolationKind.RepairOfFormerReplica;
        }

        // The first sentence only names the repair. A fill-up that waits has a finding of its own.
        if (new RepairOutlook(world.State).Describe(shard) is (RepairState.UnderWay, var text)
            && !text.Contains(". ", StringComparison.Ordinal)
            && !HealthReport.Of(world.State).Findings.Any(ExplainsWait))
        {
            Violation ??= ViolationKind.RepairStuckSilently;
        }
    }

    /// <summary>Checks the removals in a decision of the driver, before the group carries it out.</summary>
    public void CheckRepair(PlacementSnapshot stateBefore, Shard after, ModelGroup group)
    {
        var before = stateBefore.Shards[after.Id];
        if (!ChecksRepairs || before.Replicas == after.Replicas)
        {
            return;
        }

        var remainingLosses = after.Replicas.Select(group.Find).OfType<ModelWorker>()
            .Where(worker => worker.LogIndex > 0)
            .Select(worker => worker.LostWrites & SeenWrites)
            .ToArray();
        var lostByAll = remainingLosses.Aggregate(SeenWrites, (bits, lost) => bits & lost);
        foreach (var removed in before.Replicas.Except(after.Replicas).Select(group.Find).OfType<ModelWorker>())
        {
            if (IsGivenUpAsDead(stateBefore.GetReplica(before, removed.Id)))
            {
                continue;
            }

            var isRequested = Request?.WorkerId == removed.Id;
            if ((lostByAll & ~removed.LostWrites) != 0 && !(isRequested && Request is { AcceptsLoss: true }))
            {
                Violation ??= ViolationKind.SeenWriteErased;
            }

            if (RepairMoves.IsUnderWay(after) && remainingLosses.Distinct().Count() > 1)
            {
                Violation ??= ViolationKind.RemainingCopiesDiffer;
            }

            if (RepairMoves.OnlyRemoves(after.Move) && !isRequested)
            {
                Violation ??= ViolationKind.RemovedFirstUnasked;
            }
        }

        if (Request is { } request && !after.Replicas.Contains(request.WorkerId))
        {
            Request = null;
        }
    }

    private static bool ExplainsWait(Finding finding) => finding.Outlook.Contains("waiting", StringComparison.Ordinal);

    // A dead replica is replaced whatever it holds, with or without a repair.
    private static bool IsGivenUpAsDead(Replica replica) =>
        replica.IsDead
        && !RepairMoves.OnlyRemoves(replica.Shard.Move)
        && GracePeriod.FindEndUnixMs(replica.State, replica.Shard, replica.WorkerId) == 0;
}
