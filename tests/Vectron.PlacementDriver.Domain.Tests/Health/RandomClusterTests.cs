using System.Globalization;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Domain.Tests.Health;

/// <summary>
/// Tests clusters with random zones, racks, disks, rules and outages. The test finds violations by brute force,
/// independently of the production checkers.
/// </summary>
public sealed class RandomClusterTests
{
    private const int HighWater = 85_000;
    private const int LowWater = 80_000;

    private static readonly string[] Zones = ["a", "b", "c", "d"];

    /// <summary>The seeds to run. <c>VECTRON_CLUSTER_SEEDS</c> sets their number, which is 20 by default.</summary>
    public static TheoryData<int> Seeds =>
        [.. Enumerable.Range(1, int.Parse(Environment.GetEnvironmentVariable("VECTRON_CLUSTER_SEEDS") ?? "20", CultureInfo.InvariantCulture))];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void AfterMovesEnd_EachViolationIsFixedOrExplainedAndNothingMovesAgain(int seed)
    {
        var fleet = CreateFleetWithRandomEvents(new Random(seed));
        var addedBefore = fleet.Workers.Added;

        // Run until nothing has happened for 11 minutes, because the longest timed wait is 10 minutes.
        for (var (minutes, quietMinutes) = (0, 0); quietMinutes < 11; minutes++)
        {
            minutes.Should().BeLessThan(120, "the moves must end:\n{0}", minutes < 120 ? "" : RecentHistory(fleet));
            var entries = fleet.State.History.Count;
            fleet.Run(1);
            quietMinutes = fleet.State.History.Count == entries ? quietMinutes + 1 : 0;
        }

        var (added, report) = (fleet.Workers.Added, HealthReport.Of(fleet.State));
        fleet.Workers.Violations.Should().BeEmpty();
        (added - addedBefore).Should().BeLessThanOrEqualTo(fleet.Shards.Sum(shard => shard.ReplicationFactor), "on average no replica moves twice");
        foreach (var shard in fleet.Shards)
        {
            if (shard.IsMoving)
            {
                ShardTally.Of(fleet.State, shard).Health.Should().BeOneOf(
                    [ShardHealth.NoMajority, ShardHealth.None], "only a lost majority may hold up a move:\n{0}", fleet.Explain(shard.Id));
                fleet.Workers[shard.Id].HasQuorum(id => !fleet.Workers.Dead.Contains(id)).Should().BeFalse();
            }

            // Skip stuck moves and the shards that wait for them. A stuck move still counts towards the move limits, so
            // it can block other moves.
            if (shard.IsMoving || (!fleet.State.MovingShards.IsEmpty && fleet.Explain(shard.Id).EndsWith("It waits until fewer moves are in progress.", StringComparison.Ordinal)))
            {
                continue;
            }

            foreach (var (check, workerId, isFixable) in FindViolations(fleet.State, shard))
            {
                isFixable.Should().BeFalse("{0} should have been fixed:\n{1}", check, fleet.Explain(shard.Id));
                report.Findings.Should()
                    .ContainSingle(finding => finding.Check == check && (finding.ShardIds.Contains(shard.Id) || finding.WorkerIds.Contains(workerId)))
                    .Which.Outlook.Should().Contain(" waits. ");
                fleet.Explain(shard.Id).Should().MatchRegex("(No eligible worker|without a live majority|must be replaced first|must have exactly).*$");
            }
        }

        fleet.Run(5);
        fleet.Workers.Added.Should().Be(added, "nothing may move again:\n{0}", RecentHistory(fleet));
    }

    private static string RecentHistory(Fleet fleet) => string.Join('\n', fleet.State.History.Entries.TakeLast(10).Select(entry => entry.Text));

    private static Fleet CreateFleetWithRandomEvents(Random random)
    {
        var (zones, racks) = (random.Next(1, 5), random.Next(0, 3));
        var fleet = new Fleet(string.Join(' ', Enumerable.Range(0, random.Next(4, 9)).Select(_ => RandomLocation(zones))));
        var otherDiskUsage = new SortedDictionary<ulong, int>();
        fleet.Workers.DiskOf = (id, replicas) => Math.Min(otherDiskUsage.GetValueOrDefault(id, 5_000) + (replicas * 3_000), 100_000);
        fleet.Cluster.Do(new UpdateSettings([new SettingValue("shards_per_collection", 4)]));
        fleet.Create().Create("more");
        for (var step = 0; step < 6; step++)
        {
            var worker = fleet.State.Workers.Values.ElementAt(random.Next(fleet.State.Workers.Count));
            ulong[] zone = [.. fleet.State.Workers.Values.Where(other => other.Location.Zone == worker.Location.Zone).Select(other => other.Id)];
            Action[] events =
            [
                () => fleet.Stop(worker.Id),
                () => fleet.Stop(zone),
                () => fleet.Start([.. fleet.Workers.Dead]),
                () => fleet.Add($"{RandomLocation(Zones.Length)} {RandomLocation(Zones.Length)}"),
                () => otherDiskUsage[worker.Id] = random.Next(60_000, 90_000),
                () => fleet.Cluster.Do(worker.IsDraining ? new UndrainWorker(worker.Id) : new DrainWorker(worker.Id)),
                () => fleet.Cluster.Do(new SetCollectionPlacement(
                    "docs", random.Next(2) == 0 ? 3 : 5, new CollectionPlacement([], [], [Zones[random.Next(Zones.Length)]]), Forced: false)),
            ];
            events[random.Next(events.Length)]();
            fleet.Workers.Run(random.Next(1, 40) * 5_000);
        }

        fleet.Start([.. fleet.Workers.Dead.Where(_ => random.Next(3) > 0)]);
        return fleet;

        string RandomLocation(int zoneCount) => Zones[random.Next(zoneCount)] + (racks == 0 ? "" : "/" + "123"[random.Next(racks + 1)]);
    }

    private static IEnumerable<(string Check, ulong WorkerId, bool IsFixable)> FindViolations(PlacementSnapshot state, Shard shard)
    {
        var avoided = state.Collections[shard.Collection].Placement.AvoidZones;
        Worker[] members = [.. shard.Replicas.Select(id => state.Workers[id])];
        Worker[] allowed = [.. state.Workers.Values.Where(worker => !avoided.Contains(worker.Location.Zone))];
        Worker[] others = [.. allowed.Where(worker => !shard.IsHost(worker.Id))];
        Worker[] targets = [.. others.Where(worker => worker is { IsServing: true, IsDraining: false, Load.DiskMilliPercent: < HighWater } && !shard.IsFormerHost(worker.Id) && !worker.IsUnsteadyAt(state.ClockUnixMs))];
        Worker[] targetsWithSpace = [.. targets.Where(worker => worker.Load.DiskMilliPercent < LowWater && worker.DiskWasFull is null && worker.StartFailedUnixMs == 0)];
        var live = members.Count(worker => worker.IsServing);
        var isIntact = live == members.Length && live == shard.ReplicationFactor;
        var zoneShare = (int)Math.Ceiling(members.Length / (double)Math.Max(allowed.DistinctBy(worker => worker.Location.Zone).Count(), 1));
        if (live < shard.ReplicationFactor)
        {
            yield return ("shards-under-replicated", 0, live > members.Length / 2 && targets.Length > 0);
        }

        foreach (var member in members)
        {
            var currentNeighbours = CountNeighbours(member, member);
            if (member is { IsDraining: true, IsServing: true })
            {
                yield return ("worker-draining", member.Id, isIntact && targets.Length > 0);
            }
            else if (member is { IsServing: true, Load.DiskMilliPercent: >= HighWater })
            {
                yield return ("worker-disk-full", member.Id, isIntact && targetsWithSpace.Any(target => CountNeighbours(target, member).CompareTo(currentNeighbours) <= 0));
            }

            if (avoided.Contains(member.Location.Zone))
            {
                yield return ("collection-rules", 0, isIntact && targets.Length > 0);
            }

            if (members.Length <= shard.ReplicationFactor && currentNeighbours.InZone + 1 > zoneShare && others.Any(other => CountNeighbours(other, member).InZone < currentNeighbours.InZone))
            {
                yield return ("zone-spread", 0, isIntact && targetsWithSpace.Any(target => CountNeighbours(target, member).InZone < currentNeighbours.InZone));
            }

            if (members.Length <= shard.ReplicationFactor && member.Location.Rack.Length > 0 && currentNeighbours.InRack > 0
                && others.Any(other => other.Location.Zone == member.Location.Zone && CountNeighbours(other, member).InRack < currentNeighbours.InRack))
            {
                yield return ("rack-spread", 0, isIntact && targetsWithSpace.Any(target => CountNeighbours(target, member).CompareTo(currentNeighbours) < 0));
            }
        }

        (int InZone, int InRack) CountNeighbours(Worker place, Worker leaving) => (
            members.Count(other => other != leaving && other.Location.Zone == place.Location.Zone),
            members.Count(other => other != leaving && other.Location == place.Location));
    }
}
