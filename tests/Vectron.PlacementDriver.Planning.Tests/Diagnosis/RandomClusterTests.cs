using System.Globalization;
using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.Testing.Generators;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <summary>
/// Tests clusters with random zones, racks, hosts, disks, rules and outages. The test finds violations by brute force,
/// independently of the production checkers.
/// </summary>
public sealed class RandomClusterTests
{
    private const int HighWaterMilliPercent = 85_000;
    private const int LowWaterMilliPercent = 80_000;

    private static readonly string[] Zones = ["a", "b", "c", "d"];

    private static readonly int SeedCount =
        int.Parse(Environment.GetEnvironmentVariable("VECTRON_CLUSTER_SEEDS") ?? "20", CultureInfo.InvariantCulture);

    public static IEnumerable<object[]> Clusters =>
        from seed in Seeds.Take(SeedCount)
        from sharesHosts in (bool[])[false, true]
        from canReturn in (bool[])[false, true]
        select new object[] { seed, sharesHosts, canReturn };

    [Theory]
    [MemberData(nameof(Clusters))]
    [Trait("Category", "Long")]
    public void AfterMovesEnd_EachViolationIsFixedOrExplainedAndNothingMovesAgain(
        int seed, bool sharesHosts, bool canReturn)
    {
        var fleet = CreateFleetWithRandomEvents(new Random(seed), sharesHosts, canReturn);
        var addedBefore = fleet.Workers.AddedReplicaCount;

        // Run until nothing has happened for 11 minutes, because the driver's longest delay is 10 minutes.
        for (var (minutes, quietMinutes) = (0, 0); quietMinutes < 11; minutes++)
        {
            minutes.Should().BeLessThan(120, "the moves must end:\n{0}", minutes < 120 ? "" : FormatRecentHistory(fleet));
            var historyCount = fleet.State.History.Count;
            fleet.RunMinutes(1);
            quietMinutes = fleet.State.History.Count == historyCount ? quietMinutes + 1 : 0;
        }

        var (addedAfter, report) = (fleet.Workers.AddedReplicaCount, HealthReport.Of(fleet.State));
        fleet.Workers.Violations.Should().BeEmpty();
        (addedAfter - addedBefore).Should().BeLessThanOrEqualTo(fleet.Shards.Sum(shard => shard.ReplicationFactor), "each replica should move at most once on average");
        foreach (var shard in fleet.Shards)
        {
            if (shard.IsMoving)
            {
                // A member whose removal is unconfirmed may still count for the majority.
                GroupMajority.IsCertain(fleet.State, shard, replica => replica.IsLive).Should().BeFalse(
                    "only a lost majority may hold up a move:\n{0}", fleet.ExplainShard(shard.Id));
                fleet.Workers[shard.Id].HasQuorum(id => !fleet.Workers.DeadWorkers.Contains(id)).Should().BeFalse();
            }

            // Skip stuck moves and the shards that wait for them. A stuck move still counts towards the move limits, so
            // it can block other moves.
            if (shard.IsMoving || (!fleet.State.MovingShards.IsEmpty && fleet.ExplainShard(shard.Id).EndsWith("It waits until fewer moves are in progress.", StringComparison.Ordinal)))
            {
                continue;
            }

            foreach (var (check, workerId, isFixable) in FindViolations(fleet.State, shard))
            {
                isFixable.Should().BeFalse("{0} should have been fixed:\n{1}", check, fleet.ExplainShard(shard.Id));
                report.Findings.Should()
                    .ContainSingle(finding => finding.CheckName == check && (finding.ShardIds.Contains(shard.Id) || finding.WorkerIds.Contains(workerId)))
                    .Which.Outlook.Should().Contain(" is waiting. ");
                fleet.ExplainShard(shard.Id).Should().MatchRegex("(No eligible worker|without a live majority|must be replaced first|must have exactly).*$");
            }
        }

        fleet.RunMinutes(5);
        fleet.Workers.AddedReplicaCount.Should().Be(addedAfter, "nothing may move again:\n{0}", FormatRecentHistory(fleet));
    }

    // A simulated disk may hold more than fits. It then stays at 100 % although replicas leave, so the moves stop.
    private static bool StaysCompletelyFull(Worker worker) =>
        worker.DiskRelief is { PeakMilliPercent: 100_000, Replicas: >= 2 };

    private static string FormatRecentHistory(Fleet fleet) => string.Join('\n', fleet.State.History.Entries.TakeLast(10).Select(entry => entry.Text));

    private static Fleet CreateFleetWithRandomEvents(Random random, bool sharesHosts, bool canReturn)
    {
        var (usedZoneCount, racks) = (random.Next(1, 5), random.Next(0, 3));
        var fleet = new Fleet(string.Join(' ', Enumerable.Range(0, random.Next(4, 9)).Select(_ => CreateRandomLocation(usedZoneCount))));
        if (canReturn)
        {
            fleet.Workers.Capabilities = MoveTestCluster.Rejoin;
            fleet.StartWorkers([.. fleet.State.Workers.Keys]);
        }

        var otherDiskUsage = new SortedDictionary<ulong, int>();
        fleet.Workers.DiskUsageProvider = (id, replicas) => Math.Min(otherDiskUsage.GetValueOrDefault(id, 5_000) + (replicas * 3_000), 100_000);
        fleet.Cluster.Apply(new UpdateSettings([new SettingValue("shards_per_collection", 4)]));
        fleet.CreateCollection().CreateCollection("more");
        for (var step = 0; step < 6; step++)
        {
            var worker = fleet.State.Workers.Values.ElementAt(random.Next(fleet.State.Workers.Count));
            ulong[] workerIdsInZone = [.. fleet.State.Workers.Values.Where(other => other.Location.Zone == worker.Location.Zone).Select(other => other.Id)];
            Action[] events =
            [
                () => fleet.StopWorkers(worker.Id),
                () => fleet.StopWorkers(workerIdsInZone),
                () => fleet.StartWorkers([.. fleet.Workers.DeadWorkers]),
                () => fleet.AddWorkers($"{CreateRandomLocation(Zones.Length)} {CreateRandomLocation(Zones.Length)}"),
                () => otherDiskUsage[worker.Id] = random.Next(60_000, 90_000),
                () => fleet.Cluster.Apply(worker.IsDraining ? new UndrainWorker(worker.Id) : new DrainWorker(worker.Id)),
                () => fleet.Cluster.Apply(new SetCollectionPlacement(
                    "docs", random.Next(2) == 0 ? 3 : 5, new CollectionPlacement([], [], [Zones[random.Next(Zones.Length)]]), Forced: false)),
            ];
            events[random.Next(events.Length)]();
            fleet.Workers.RunFor(random.Next(1, 40) * 5_000);
        }

        fleet.StartWorkers([.. fleet.Workers.DeadWorkers.Where(_ => random.Next(3) > 0)]);
        return fleet;

        string CreateRandomLocation(int zoneCount)
        {
            var location = Zones[random.Next(zoneCount)] + (racks == 0 ? "" : "/" + "123"[random.Next(racks + 1)]);
            return sharesHosts ? $"{location}@{location.Replace('/', '-')}-{random.Next(3)}" : location;
        }
    }

    private static IEnumerable<(string Check, ulong WorkerId, bool IsFixable)> FindViolations(PlacementSnapshot state, Shard shard)
    {
        var avoidedZones = state.Collections[shard.Collection].Placement.AvoidZones;
        Worker[] members = [.. shard.Replicas.Select(id => state.Workers[id])];
        Worker[] allowedWorkers = [.. state.Workers.Values.Where(worker => !avoidedZones.Contains(worker.Location.Zone))];
        Worker[] nonHosts = [.. allowedWorkers.Where(worker => !shard.IsHost(worker.Id))];
        Worker[] targets = [.. nonHosts.Where(worker =>
            worker is { IsServing: true, IsDraining: false, Load.DiskMilliPercent: < HighWaterMilliPercent }
            && (worker.SupportsRejoin || !shard.IsFormerHost(worker.Id)) && !worker.IsUnstableAt(state.ClockUnixMs))];
        Worker[] targetsWithSpace = [.. targets.Where(worker => worker.Load.DiskMilliPercent < LowWaterMilliPercent && worker.DiskWasFull is null && worker.StartFailedUnixMs == 0)];
        var liveCount = members.Count(worker => worker.IsServing);
        var isIntact = liveCount == members.Length && liveCount == shard.ReplicationFactor;
        var maxReplicasPerZone = (int)Math.Ceiling(members.Length / (double)Math.Max(allowedWorkers.DistinctBy(worker => worker.Location.Zone).Count(), 1));
        var hostCount = allowedWorkers.Where(worker => !worker.IsDraining).DistinctBy(GetHost).Count();
        if (liveCount < shard.ReplicationFactor)
        {
            yield return ("shards-under-replicated", 0, liveCount > members.Length / 2 && targets.Length > 0);
        }

        foreach (var member in members)
        {
            var currentNeighbours = CountNeighbours(member, member);
            if (member is { IsDraining: true, IsServing: true })
            {
                yield return ("worker-draining", member.Id, isIntact && targets.Length > 0);
            }
            else if (member is { IsServing: true, Load.DiskMilliPercent: >= HighWaterMilliPercent }
                && !StaysCompletelyFull(member))
            {
                yield return ("worker-disk-full", member.Id, isIntact && targetsWithSpace.Any(target => CountNeighbours(target, member).CompareTo(currentNeighbours) <= 0));
            }

            if (avoidedZones.Contains(member.Location.Zone))
            {
                yield return ("collection-rules", 0, isIntact && targets.Length > 0);
            }

            if (members.Length <= shard.ReplicationFactor && currentNeighbours.InZone + 1 > maxReplicasPerZone && nonHosts.Any(other => CountNeighbours(other, member).InZone < currentNeighbours.InZone))
            {
                yield return ("zone-spread", 0, isIntact && targetsWithSpace.Any(target => CountNeighbours(target, member).InZone < currentNeighbours.InZone));
            }

            if (members.Length <= shard.ReplicationFactor && member.Location.Rack.Length > 0 && currentNeighbours.InRack > 0
                && nonHosts.Any(other => other.Location.Zone == member.Location.Zone && CountNeighbours(other, member).InRack < currentNeighbours.InRack))
            {
                var hasBetterTarget = targetsWithSpace.Any(target => IsInEmptierZoneOrRack(target, member));
                yield return ("rack-spread", 0, isIntact && hasBetterTarget);
            }

            var maxReplicasPerHost = (int)Math.Ceiling(members.Length / (double)Math.Max(hostCount, 1));
            if (isIntact && currentNeighbours.OnHost + 1 > maxReplicasPerHost
                && targetsWithSpace.Any(target => target.Location == member.Location
                    && CountNeighbours(target, member).OnHost < currentNeighbours.OnHost))
            {
                yield return ("host-spread", 0, true);
            }
        }

        bool IsInEmptierZoneOrRack(Worker target, Worker member)
        {
            var (atTarget, atMember) = (CountNeighbours(target, member), CountNeighbours(member, member));
            return (atTarget.InZone, atTarget.InRack).CompareTo((atMember.InZone, atMember.InRack)) < 0;
        }

        (int InZone, int InRack, int OnHost) CountNeighbours(Worker candidate, Worker leavingMember) => (
            members.Count(other => other != leavingMember && other.Location.Zone == candidate.Location.Zone),
            members.Count(other => other != leavingMember && other.Location == candidate.Location),
            members.Count(other => other != leavingMember && GetHost(other) == GetHost(candidate)));
    }

    private static string GetHost(Worker worker) => worker.RaftAddress.Split(':')[0];
}
