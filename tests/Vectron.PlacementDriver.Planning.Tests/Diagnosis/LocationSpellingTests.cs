using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <summary>A location is written as "region/zone/rack".</summary>
public sealed class LocationSpellingTests
{
    private const string Check = "location-spelling";

    [Theory]
    [InlineData("eu/EU-1A/r1", "zones 'eu-1a' (workers 1 and 2) and 'EU-1A' (worker 3)")]
    [InlineData("eu/eu-1a /r1", "zones 'eu-1a' (workers 1 and 2) and 'eu-1a ' (worker 3)")]
    [InlineData("eu/\ufeffeu-1a/r1", "zones 'eu-1a' (workers 1 and 2) and")]
    [InlineData("EU/eu-1a/r1", "regions 'eu' (workers 1 and 2) and 'EU' (worker 3)")]
    [InlineData("eu/eu-1a/R 1", "racks 'r1' (workers 1 and 2) and 'R 1' (worker 3)")]
    public void OddSpelling_IsNamedByTheReportAndByACreation(string odd, string expected)
    {
        var fleet = Start("eu/eu-1a/r1", "eu/eu-1a/r1", odd);

        var warnings = fleet.ApplyAndGetWarnings(new CreateCollection("docs", 4, Distance.Cosine));

        warnings.Should().ContainSingle(warning => warning.Contains(expected, StringComparison.Ordinal));
        HealthReport.Of(fleet.State).Findings.Should().ContainSingle(finding => finding.CheckName == Check)
            .Which.Problem.Should().Contain(expected);
    }

    [Theory]
    [InlineData("eu/eu-1b/r1")]
    [InlineData("eu/eu-1b/R1")]
    [InlineData("us/EU-1A/r1")]
    [InlineData("//")]
    public void NamesInDifferentPlaces_AreNotCompared(string other) =>
        Start("eu/eu-1a/r1", other).State.GetFinding(Check).Should().BeNull();

    [Theory]
    [InlineData("a", "", "the zone 'a' in a rule of collection 'docs' does not match 'A' (worker 2)")]
    [InlineData("", "a", "the zone 'a' in a rule of collection 'docs' does not match 'A' (worker 2)")]
    [InlineData("", "B", "the zone 'B' in a rule of collection 'docs' does not match 'b' (worker 3)")]
    [InlineData("", "a A", null)]
    [InlineData("", "b", null)]
    public void Rule_ThatMissesASpelling_IsNamed(string used, string avoided, string? expected)
    {
        var fleet = Start("eu/a/", "us/A/", "eu/b/", "eu/c/", "eu/d/").CreateCollection();
        var rules = new CollectionPlacement([], [.. Split(used)], [.. Split(avoided)]);

        var warnings = fleet.ApplyAndGetWarnings(new SetCollectionPlacement("docs", 3, rules, Forced: true));

        var problem = fleet.State.GetFinding(Check)?.Problem;
        (problem?.Split(", although")[0]).Should().Be(expected);
        warnings.Count(warning => warning.Contains("letter case", StringComparison.Ordinal))
            .Should().Be(expected is null ? 0 : 1);
    }

    private static string[] Split(string zones) => zones.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static Fleet Start(params string[] locations)
    {
        var fleet = new Fleet("a");
        foreach (var (index, names) in locations.Select(location => location.Split('/')).Index())
        {
            var location = new WorkerLocation(Rack: names[2], Zone: names[1], Region: names[0]);
            var outcome = fleet.Cluster.Apply(TestCluster.Registration(index + 1, "") with { Location = location });
            fleet.Workers.SendHeartbeat(outcome.Id);
        }

        return fleet;
    }
}
