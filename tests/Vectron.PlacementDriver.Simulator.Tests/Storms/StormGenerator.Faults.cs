using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <content>Draws the faults.</content>
internal sealed partial class StormGenerator
{
    // After these, a worker is suspect and then silent, and a phase of a move is overdue.
    private static readonly int[] TimeoutSeconds = [11, 30, 60];

    private bool hasLastingFault;

    private ImmutableArray<AimedFault> DrawFaults()
    {
        var faults = ImmutableArray.CreateBuilder<AimedFault>();
        for (var count = Pick(0, 1, 1, 2, 2, 2, 3, 3); count > 0; count--)
        {
            faults.Add(DrawFault(faults.LastOrDefault()));
        }

        return faults.ToImmutable();
    }

    // A repair needs a lost worker and a spare one, which chance rarely brings together. So a first fault without an
    // aim becomes that loss, and the others wait for its repair.
    private ImmutableArray<AimedFault> AimAtRepairIfPossible(ImmutableArray<AimedFault> faults)
    {
        if (faults is not [{ Phase: Phase.Any } first, _, ..] || hasLastingFault || Reshapes || !cluster.FullSnapshots)
        {
            return faults;
        }

        features.Add(Feature.EarlyRepairs);
        steps.AddRange(StartSpares(at: default, count: 1));
        var loss = first with
        {
            Kind = first.Kind == FaultKind.LostDisk ? FaultKind.LostDisk : FaultKind.Crash,
            Victim = Pick(Victim.Leader, Victim.OtherMember),
            For = default,
            Writes = 0,
        };
        var phases = ListFivePhases(Phase.RepairStarting);
        return [loss, .. faults.Skip(1).Select(fault => fault with { Phase = Pick(phases) })];
    }

    private AimedFault DrawFault(AimedFault? previous)
    {
        var kind = DrawKind(previous);
        var duration = DrawDuration(kind);
        var victim = DrawVictim(kind, duration);
        if (kind == FaultKind.LostDisk)
        {
            // A real worker panics if it gets its old id on an empty disk.
            cluster = cluster with { ReportsDiskIds = true };
        }

        return new AimedFault
        {
            After = previous is null ? Seconds(0, 90) : Seconds(5, 60),
            Overlaps = previous is not null && OneIn(5),
            Phase = DrawPhase(previous),
            Delay = OneIn(2) ? default : Seconds(1, 10),
            Kind = kind,
            Victim = victim,
            Pick = random.Next(12),
            For = duration,
            Writes = kind switch
            {
                FaultKind.Slow => Pick(1, 5, 20),
                FaultKind.WritesLostByOne or FaultKind.WritesLostByTwo => cluster.Vectors / Pick(3, 20),
                _ => 0,
            },
        };
    }

    // As in production, a fault often comes again, and crashes are the most common ones.
    private FaultKind DrawKind(AimedFault? previous)
    {
        if (previous is not null && OneIn(4))
        {
            return previous.Kind;
        }

        return OneIn(4) ? FaultKind.Crash : Pick(Enum.GetValues<FaultKind>());
    }

    private Phase DrawPhase(AimedFault? previous)
    {
        var causesRepair = previous is { Kind: FaultKind.LostDisk or FaultKind.WritesLostByOne }
            || (previous is { Kind: FaultKind.Crash } && (previous.For == default || previous.For > DownAfter));
        List<Phase[]> expected = [[Phase.Any]];
        foreach (var job in causesRepair ? jobs.Append(Job.DamagedCopy) : jobs)
        {
            expected.Add(job switch
            {
                Job.Split or Job.Merge => [Phase.SplitCopying, Phase.SplitSealing],
                Job.DamagedCopy => ListFivePhases(Phase.RepairStarting),
                Job.Restore => [Phase.Any],
                _ => ListFivePhases(Phase.MoveStarting),
            });
        }

        return Pick(Pick([.. expected]));
    }

    private static Phase[] ListFivePhases(Phase first) => [.. Enumerable.Range(0, 5).Select(step => first + step)];

    private TimeSpan DrawDuration(FaultKind kind)
    {
        if (kind is FaultKind.WritesLostByOne or FaultKind.WritesLostByTwo)
        {
            return default;
        }

        // No cluster of three survives two workers that never return.
        if (kind != FaultKind.PowerCut && !hasLastingFault && OneIn(6))
        {
            hasLastingFault = true;
            return default;
        }

        if (OneIn(5))
        {
            return Seconds(1, 8);
        }

        var timeout = OneIn(3) ? DownAfter : TimeSpan.FromSeconds(Pick(TimeoutSeconds));
        return OneIn(3) ? timeout - Seconds(3, 8) : timeout + Seconds(1, 20);
    }

    private Victim DrawVictim(FaultKind kind, TimeSpan duration)
    {
        var mayHitMany = duration != default && kind != FaultKind.LostDisk;
        return Pick(Enum.GetValues<Victim>()) switch
        {
            Victim.Zone when !mayHitMany || !Has(Feature.Zones) => Victim.Source,
            Victim.DriversLeader when !mayHitMany || kind != FaultKind.Crash => Victim.OtherMember,
            var victim => victim,
        };
    }
}
