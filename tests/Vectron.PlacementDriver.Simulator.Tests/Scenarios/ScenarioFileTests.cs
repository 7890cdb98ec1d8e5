using System.Collections.Immutable;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

public sealed class ScenarioFileTests
{
    [Fact]
    public void Parse_EveryField_IsRead()
    {
        var scenario = ScenarioFile.Parse(
            """
            {
              // Comments are allowed.
              "about": "Uses every field.", "seed": 7, "workers": 4, "spare": 2, "zones": ["a", "b"], "collections": 3,
              "names_disks": true, "loss_per_mille": 10,
              "install_time": "45s", "log_length": 10000, "heartbeat_interval": "1s", "request_rate": 10,
              "steps": [
                { "at": "1m", "do": "lie", "workers": "2-3", "lie": "reports_lower_epoch", "for": "5s" },
                { "at": "2m", "do": "driver", "fault": "leader_killed", "for": "4s", "every": "10s", "times": 3 },
              ],
              "end": { "within": "2h", "quiet": "30s", "replicas": 5, "spread": 2, "moves": 9 },
            }
            """,
            "scenario.json");

        scenario.Should().BeEquivalentTo(new Scenario
        {
            About = "Uses every field.",
            Seed = 7,
            Workers = 4,
            Spare = 2,
            Zones = ["a", "b"],
            Collections = 3,
            ReportsDiskIds = true,
            LossPerMille = 10,
            InstallTime = TimeSpan.FromSeconds(45),
            LogLength = 10_000,
            HeartbeatInterval = TimeSpan.FromSeconds(1),
            RequestRate = 10,
            Steps =
            [
                new ScenarioStep
                {
                    At = TimeSpan.FromMinutes(1),
                    Do = StepKind.Lie,
                    Workers = "2-3",
                    Lie = WorkerLie.ReportsLowerEpoch,
                    For = TimeSpan.FromSeconds(5),
                },
                new ScenarioStep
                {
                    At = TimeSpan.FromMinutes(2),
                    Do = StepKind.Driver,
                    Fault = DriverFault.LeaderKilled,
                    For = TimeSpan.FromSeconds(4),
                    Every = TimeSpan.FromSeconds(10),
                    Times = 3,
                },
            ],
            End = new ScenarioEndState
            {
                Within = TimeSpan.FromHours(2),
                Quiet = TimeSpan.FromSeconds(30),
                Replicas = 5,
                Spread = 2,
                Moves = 9,
            },
        });
        scenario.LastStepEnd.Should().Be(TimeSpan.FromSeconds(144));
    }

    [Fact]
    public void Parse_MinimalFile_UsesDefaults()
    {
        var scenario = ScenarioFile.Parse("""{ "workers": 3 }""", "scenario.json");

        scenario.Should().BeEquivalentTo(new Scenario { Workers = 3 });
        (scenario.Collections, scenario.End.Replicas, scenario.End.Spread).Should().Be((1, 3, 1));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(77)]
    public void Serialize_RandomScenario_RoundTrips(int seed)
    {
        var scenario = RandomScenario.Of(seed);

        ScenarioFile.Parse(ScenarioFile.Serialize(scenario), "again").Should().BeEquivalentTo(scenario);
    }

    [Fact]
    public void Serialize_ScenariosWithDamage_RoundTrip()
    {
        Scenario[] scenarios = [.. Enumerable.Range(1, 20).Select(RandomDamage.Of)];

        var parsed = scenarios.Select(scenario => ScenarioFile.Parse(ScenarioFile.Serialize(scenario), "again"));

        parsed.SelectMany(scenario => scenario.Steps).Should().Equal(scenarios.SelectMany(scenario => scenario.Steps));
    }

    [Theory]
    [InlineData(""" "do": "update_vectors" """, "value is 0, must be a percentage from 1 to 100")]
    [InlineData(""" "do": "delete_vectors", "value": 101 """, "value is 101, must be a percentage")]
    [InlineData(""" "donor": 2, "do": "refill", "workers": "1" """, "removed in version 3.0.0*the step \"repair\"")]
    [InlineData(""" "do": "lose_writes", "workers": "1" """, "value is 0, must be 1 to 10000 writes")]
    [InlineData(""" "do": "slow", "workers": "1" """, "value is 0, must be 1 to 10000 writes")]
    [InlineData(""" "do": "fill_disk", "workers": "1", "value": 90 """, "a fill_disk step needs disk_vectors")]
    [InlineData(""" "do": "repair", "workers": "1" """, "workers is not allowed")]
    [InlineData(""" "do": "scrub", "accept_loss": true """, "allowed only for set_factor and repair steps")]
    public void Parse_InvalidStep_SaysWhatIsWrong(string fields, string expected)
    {
        var parse = () => ScenarioFile.Parse($$"""{ "workers": 3, "steps": [ { "at": "1s", {{fields}} } ] }""", "file");

        parse.Should().Throw<ScenarioFormatException>().WithMessage($"file: *{expected}*");
    }

    [Theory]
    [InlineData("""{ "workers": 0 }""", "workers is 0, must be 1 to 10000")]
    [InlineData("""{ "workers": 3, "colour": 1 }""", "$.colour is unknown; valid fields are about, seed, workers")]
    [InlineData("""{ "workers": 3, "steps": [ { "at": "soon", "do": "kill", "workers": "1" } ] }""", "$.steps[0].at is \"soon\", must be a time like")]
    [InlineData("""{ "workers": 3, "steps": [ { "at": "1s", "do": "kick", "workers": "1" } ] }""", "$.steps[0].do is \"kick\", must be one of kill, start, restart, restart_in_turn")]
    [InlineData("""{ "workers": 3, "steps": [ { "at": "1s", "do": "kill", "workers": "4" } ] }""", "the workers field is '4', but must be numbers from 1 to 3")]
    [InlineData("""{ "workers": 3, "steps": [ { "at": "1s", "do": "kill", "workers": "3-1" } ] }""", "'3-1' in the workers field")]
    [InlineData("""{ "workers": 3, "steps": [ { "at": "1s", "do": "create" } ] }""", "collection is ''")]
    [InlineData("""{ "workers": 3, "steps": [ { "do": "kill", "workers": "1" } ] }""", "$.steps[0].at is missing; it must be a time")]
    [InlineData("""{ "workers": "three" }""", "$.workers is \"three\", must be a whole number")]
    [InlineData("""{ "workers": 3, "kind": "today" }""", "$.kind is unknown")]
    [InlineData("""{ "workers": 3, "can_split": 1 }""", "$.can_split is 1, must be true or false")]
    [InlineData("""{ "workers": 3, "zones": "a" }""", "$.zones is \"a\", must be an array")]
    [InlineData("""{ "workers": 3, "steps": [ null ] }""", "$.steps[0] is null, must be an object")]
    [InlineData("""{ "workers": 3, "steps": [ { "at": "1s", "do": "kill", "workers": 1 } ] }""", "$.steps[0].workers is 1, must be a string")]
    [InlineData("""{ "workers": 3, "steps": [ { "at": "1s", "do": "kill", "workers": null } ] }""", "$.steps[0].workers is null")]
    [InlineData("""{ "workers": 3, "end": { "moves": 1.5 } }""", "$.end.moves is 1.5, must be a whole number")]
    [InlineData("""{ "workers": 3, "log_length": 0 }""", "log_length is 0, must be 1 to")]
    [InlineData("""{ "workers": 3, "request_rate": 0 }""", "request_rate is 0, must be 1 to 1000")]
    [InlineData("""{ "workers": 3, "heartbeat_interval": "5ms" }""", "interval is 5ms, must be at least 100ms")]
    [InlineData("""{ "workers": 3, "steps": [ { "at": "1s", "do": "pause_writes", "wait": true } ] }""", "only for")]
    [InlineData("{}", "$.workers is missing")]
    [InlineData("null", "$ is null, must be an object")]
    [InlineData("""{ "workers": 3, "specification_only": true, "names_disks": true }""", "names_disks and can_split must be false")]
    [InlineData("""{ "workers": 3, "forgets_index": true, "full_snapshots": false }""", "full_snapshots must be true")]
    [InlineData("""{ "workers": 3, "disk_vectors": 900 }""", "disk_vectors is allowed only with counts or can_split")]
    [InlineData("""{ "workers": 3, "machines": [ { "workers": [4] } ] }""", "in machines is 4, must be 1 to 3")]
    [InlineData("""{ "workers": 3, "machines": [ { "workers": [1], "lack": ["luck"] } ] }""", "must be one of full_")]
    [InlineData("workers: 3", "invalid start of a value")]
    public void Parse_InvalidFile_ReportsThePathAndAllowedValues(string text, string expected)
    {
        var parse = () => ScenarioFile.Parse(text, "scenario.json");

        parse.Should().Throw<ScenarioFormatException>().WithMessage($"scenario.json: *{expected}*")
            .Which.Message.Should().NotContainAny("System.", "Vectron.", ".NET");
    }

    [Theory]
    [InlineData("all", new[] { 1, 2, 3, 4 })]
    [InlineData("spare", new[] { 5, 6 })]
    [InlineData("zone:b", new[] { 2, 4, 6 })]
    [InlineData("6, 1-2", new[] { 1, 2, 6 })]
    public void SelectWorkers_Selector_ReturnsTheMatchingWorkers(string selector, int[] expected) =>
        new Scenario { Workers = 4, Spare = 2, Zones = ["a", "b"] }.SelectWorkers(selector).Should().Equal(expected);

    [Fact]
    public void MinimumMoves_DeadAndNewWorkers_CountsEachRequiredMoveOnce()
    {
        var replicaCountsByWorker = new SortedDictionary<int, int> { [1] = 6, [2] = 6, [3] = 6 };

        MinimumMoves.Compute(replicaCountsByWorker.ToImmutableSortedDictionary(), [1, 2, 4]).Should().Be(6, "worker 3's replicas move to worker 4");
        MinimumMoves.Compute(replicaCountsByWorker.ToImmutableSortedDictionary(), [1, 2, 3]).Should().Be(0);
        MinimumMoves.Compute(replicaCountsByWorker.ToImmutableSortedDictionary(), [1, 2, 3, 4]).Should().Be(4, "with 18 replicas on 4 workers, the new worker must receive at least 4");
    }
}
