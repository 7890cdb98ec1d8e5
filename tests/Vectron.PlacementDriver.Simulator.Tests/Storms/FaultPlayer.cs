using System.Collections.Immutable;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.SplitMerge;

namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>Lets a storm's faults wait for their phases, one after the other, and plays them.</summary>
internal sealed class FaultPlayer(StormRun storm, ImmutableArray<AimedFault> faults)
{
    // A fault whose phase has not come by then strikes anyway.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(4);

    // A repair comes late: after the time until a worker is down, or after the operator's last step.
    private static readonly TimeSpan PatienceForRepairs = TimeSpan.FromMinutes(15);

    private int struckCount;
    private AimedFault? waiting;

    /// <summary>When the last fault ends; null while one has yet to strike.</summary>
    /// <remarks>One that lasts for ever ends when the driver may count its worker as down.</remarks>
    public TimeSpan? EndsAt => struckCount == faults.Length ? LatestEnd : null;

    /// <summary>The replicas that may have to be copied anew because of the faults.</summary>
    public int HarmedReplicas { get; private set; }

    private TimeSpan LatestEnd { get; set; }

    public void Start()
    {
        storm.Run.Applied += (_, _) => StrikeIfInPhase();
        ArmNext(previousDuration: default);
    }

    private void ArmNext(TimeSpan previousDuration)
    {
        if (faults.ElementAtOrDefault(struckCount) is not { } fault)
        {
            return;
        }

        storm.Schedule(fault.After + (fault.Overlaps ? default : previousDuration), () =>
        {
            waiting = fault;
            StrikeIfInPhase();
            var waitingSince = storm.Now;
            storm.Schedule(Patience, () => StrikeUnlessRepairIsDue(fault, waitingSince));
        });
    }

    private void StrikeUnlessRepairIsDue(AimedFault fault, TimeSpan waitingSince)
    {
        var waitsOn = fault.Phase is >= Phase.RepairStarting and <= Phase.RepairRemoving
            && storm.Now - waitingSince < PatienceForRepairs
            && storm.ActiveShards.Any(NeedsRepair);
        if (waitsOn)
        {
            storm.Schedule(TimeSpan.FromSeconds(30), () => StrikeUnlessRepairIsDue(fault, waitingSince));
            return;
        }

        StrikeIfWaiting(fault, Phase.Any, storm.ActiveShards);
    }

    private bool NeedsRepair(Shard shard) => shard.Replicas.Any(id =>
        storm.FindProcess(id) is not { IsUp: true } || !storm.Groups.GetCopy(shard.Id, id).IsWhole);

    private void StrikeIfInPhase()
    {
        if (waiting is { } fault)
        {
            var shards = storm.ActiveShards.Where(shard => fault.Phase == Phase.Any || GetPhase(shard) == fault.Phase);
            StrikeIfWaiting(fault, fault.Phase, shards);
        }
    }

    private void StrikeIfWaiting(AimedFault fault, Phase phase, IEnumerable<Shard> candidates)
    {
        if (!ReferenceEquals(fault, waiting) || candidates.ToArray() is not [_, ..] shards)
        {
            return;
        }

        waiting = null;
        var victims = FindVictims(fault, shards[fault.Pick % shards.Length]);
        storm.Verdict.Strikes.Add((fault.Kind, phase));

        // The driver may still be applying its command, so even a fault without a delay is scheduled.
        storm.Schedule(fault.Delay, () => Strike(fault, victims));
    }

    private Phase GetPhase(Shard shard)
    {
        if (storm.State.Reshapes.GetValueOrDefault(shard.ReshapeId) is { } reshape)
        {
            return reshape.Phase == ReshapePhase.Copying ? Phase.SplitCopying : Phase.SplitSealing;
        }

        return shard.Move switch
        {
            null => Phase.Any,
            { Kind: MoveKind.Repair or MoveKind.CopyRepair } repair => Phase.RepairStarting + (int)repair.Phase,
            var move => Phase.MoveStarting + (int)move.Phase,
        };
    }

    private WorkerProcess[] FindVictims(AimedFault fault, Shard shard)
    {
        var role = fault.Victim == Victim.Zone ? (Victim)(fault.Pick % (int)Victim.Zone) : fault.Victim;
        var successorId = storm.State.Reshapes.GetValueOrDefault(shard.ReshapeId)?.Successors[0];
        ulong[] involvedIds =
        [
            shard.Move?.SourceId ?? 0,
            shard.Move?.TargetId ?? storm.State.FindShard(successorId ?? 0)?.LeaderId ?? 0,
            shard.LeaderId,
        ];
        ulong[] otherIds = [.. shard.Replicas.Except(involvedIds)];
        ulong[] wholeIds = [.. shard.Replicas.Where(id => storm.Groups.GetCopy(shard.Id, id).IsWhole)];

        // Of the other members, one with the last whole copy is the worst to lose.
        ulong[] choices =
        [
            involvedIds.ElementAtOrDefault((int)role),
            .. wholeIds.Length == 1 ? wholeIds : [],
            .. otherIds.Skip(fault.Pick % Math.Max(1, otherIds.Length)),
            .. shard.Replicas,
        ];
        WorkerProcess[] processes = [.. choices.Distinct().Select(storm.FindProcess).OfType<WorkerProcess>()];
        if (fault.Victim == Victim.Zone && processes is [var first, ..])
        {
            return [.. storm.Processes.Where(each => each.Worker.Profile.Zone == first.Worker.Profile.Zone)];
        }

        return [.. processes.Take(fault.Kind == FaultKind.WritesLostByTwo ? 2 : 1)];
    }

    private void Strike(AimedFault fault, WorkerProcess[] victims)
    {
        var step = CreateStep(fault) with { Workers = string.Join(',', victims.Select(victim => victim.Number)) };
        var losesData = fault.Kind == FaultKind.LostDisk || fault.LosesWrites;
        var downAfter = TimeSpan.FromMilliseconds(storm.State.Settings.DownAfterMs);
        var duration = fault.For == default && step.Do != StepKind.LoseWrites ? downAfter : fault.For;
        if (losesData || duration >= downAfter - TimeSpan.FromSeconds(10))
        {
            var harmed = fault.Kind == FaultKind.PowerCut ? storm.Processes : victims;
            HarmedReplicas += harmed.Sum(victim => victim.Worker.Disk.Directories.Count);
        }

        if (victims.Length > 0)
        {
            storm.Run.Play(step);
        }

        struckCount++;
        LatestEnd = new[] { LatestEnd, storm.Now + duration }.Max();
        ArmNext(fault.For);
    }

    private static ScenarioStep CreateStep(AimedFault fault) => new()
    {
        At = default,
        Do = fault.Kind switch
        {
            _ when fault.Victim == Victim.DriversLeader => StepKind.Driver,
            FaultKind.Crash => fault.For == default ? StepKind.Kill : StepKind.Restart,
            FaultKind.PowerCut => StepKind.PowerCut,
            FaultKind.LostDisk => fault.For == default ? StepKind.Destroy : StepKind.Wipe,
            FaultKind.LostMessages => StepKind.Cut,
            FaultKind.ClosedRaftPort => StepKind.Isolate,
            FaultKind.Slow => StepKind.Slow,
            _ => StepKind.LoseWrites,
        },
        Fault = DriverFault.LeaderKilled,
        For = fault.For,
        Value = fault.Writes,
    };
}
