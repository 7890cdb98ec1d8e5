using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Tests.Placement;

public sealed class CandidateSampleTests
{
    [Theory]
    [InlineData(false, "z0")]
    [InlineData(true, "z1")]
    public void Sample_OfALargePool_TakesAFewWorkersFromTheFirstZones(bool skipsTheirZones, string firstZone)
    {
        var template = TestCluster.WithWorkers(1).Worker(1);
        var workers = Enumerable.Range(0, 400)
            .Select(i => template with { Id = (ulong)i + 1, Location = new WorkerLocation("", $"z{i % 10}", "") });
        var pool = new CandidatePool([.. workers], _ => 0, _ => 1, FeatureLevels.Newest);

        var zones = pool.Sample(others: [pool.Find(1)!], skipsTheirZones)
            .CountBy(candidate => candidate.Worker.Location.Zone)
            .ToList();

        zones.Should().HaveCount(8).And.OnlyContain(zone => zone.Value == 32);
        zones[0].Key.Should().Be(firstZone);
    }
}
