using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>Leaves out of a storm whatever one of its breaches does not need.</summary>
internal static class Shrinker
{
    private static readonly Scenario Usual = new() { Workers = 0 };

    // What saves the most time comes first.
    private static readonly Func<Scenario, Scenario>[] SimplerClusters =
    [
        cluster => cluster with { Collections = 1 },
        cluster => cluster with { Collections = (cluster.Collections + 1) / 2 },
        cluster => cluster with { FirstVectors = 0 },
        cluster => cluster with { RequestRate = 1 },
        cluster => cluster with { Prompt = false },
        cluster => cluster with { Machines = [] },
        cluster => cluster with { SearchOnly = 0 },
        cluster => cluster with { LossPerMille = 0 },
        cluster => cluster with { OpenTime = default, InstallTime = default },
        cluster => cluster with { CopyTime = Usual.CopyTime },
        cluster => cluster with { LogLength = Usual.LogLength },
        cluster => cluster with { FullSnapshots = true, ForgetsIndex = false },
        cluster => cluster with { CanRejoin = false, WithoutRejoin = [] },
        cluster => cluster with { Learners = false },
        cluster => cluster with { LeaderTransfer = false },
        cluster => cluster with { DiskVectors = 0 },
        cluster => cluster with { CanSplit = false },
        cluster => cluster with { Counts = false },
        cluster => cluster with { Zones = [] },
    ];

    public static Storm Shrink(Storm storm, Breach breach)
    {
        string before;
        do
        {
            before = StormFile.Write(storm);
            for (var i = storm.Faults.Length - 1; i >= 0; i--)
            {
                Try(storm with { Faults = storm.Faults.RemoveAt(i) });
            }

            for (var i = storm.Cluster.Steps.Length - 1; i >= 0; i--)
            {
                Try(storm with { Cluster = storm.Cluster with { Steps = storm.Cluster.Steps.RemoveAt(i) } });
            }

            Try(storm with { Settings = storm.Settings.SetItem("shards_per_collection", 1) });
            Array.ForEach(SimplerClusters, simplify => Try(storm with { Cluster = simplify(storm.Cluster) }));
            Try(storm with { Operator = OperatorHabit.FollowsFindings });
        }
        while (StormFile.Write(storm) != before);

        return storm with { Cluster = storm.Cluster with { About = breach.ToString() } };

        void Try(Storm simpler)
        {
            var isNew = StormFile.Write(simpler) != StormFile.Write(storm);
            if (isNew && IsValid(simpler) && StormRun.Play(simpler).Breaches.ContainsKey(breach))
            {
                storm = simpler;
            }
        }
    }

    // A step may need what was left out, as that which fills a disk needs the disk's size.
    private static bool IsValid(Storm storm) => Record.Exception(() => StormFile.Parse(StormFile.Write(storm))) is null;
}
