using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;
using Vectron.PlacementDriver.Simulator.Workers;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>One of 80 tenants gets three new workers, under load, while twenty more tenants arrive.</summary>
[Trait("Category", "Long")]
public sealed class OwnPoolTests
{
    private static readonly ulong[] NewWorkerIds = [7, 8, 9];

    [Fact]
    public void OwnPool_FailsNoRequest_AndKeepsTheOtherTenantsAway()
    {
        var scenario = new Scenario
        {
            Workers = 6,
            Spare = 3,
            Zones = ["a", "b", "c"],
            Collections = 80,
            Vectors = 20,
            FirstVectors = 800,
            FullSnapshots = true,
            CanRejoin = true,
            Prompt = true,
            Learners = true,
            LeaderTransfer = true,
            Counts = true,
            RequestRate = 20,

            // This goal compares the workers of all pools.
            End = new() { Spread = 50 },
            Steps =
            [
                At(5, StepKind.AddToPool) with { Workers = "spare", Pool = "large" },
                At(10, StepKind.Start) with { Workers = "spare" },
                At(40, StepKind.SetPool) with { Collection = "docs-1", Pool = "large" },
                .. Enumerable.Range(1, 20).Select(n => At(10 * n, StepKind.Create) with { Collection = $"new-{n}" }),
            ],
        };
        var guests = new HashSet<string>();
        var last = PlacementSnapshot.Empty;

        var report = VirtualScenario.Play(
            scenario, Look, prepare: run => run.ChangeSetting("shards_per_collection", 1));

        report.MissedGoals.Should().BeEmpty("{0}", ScenarioReportFormatter.FormatDiagnostics(report));
        report.Requests.FailedCount.Should().Be(0);

        // With or without pools, a new tenant's first write can reach one of its first members a moment late.
        var lateCount = report.Searches.GetCount(RequestOutcome.Behind);
        (report.Searches.FailedCount, report.FanOutSearches.FailedCount).Should().Be((lateCount, lateCount));
        report.Requests.GetCount(RequestOutcome.Served).Should().BeGreaterThan(1_000);
        last.Collections.Should().HaveCount(100);
        last.Workers.Values.Take(6).Select(worker => worker.Shards.Count).Should().OnlyContain(n => n == 49 || n == 50);
        var tenant = guests.Should().ContainSingle().Which;
        tenant.Should().EndWith("docs-1");
        last.Shards[last.Collections[tenant].Routes.ShardIds.Single()].Replicas.Should().BeEquivalentTo(NewWorkerIds);

        void Look(TimeSpan time, PlacementSnapshot after)
        {
            last = after;
            var shardIds = NewWorkerIds.SelectMany(id => after.FindWorker(id)?.Shards ?? []);
            guests.UnionWith(shardIds.Select(id => after.Shards[id].Collection));
        }
    }

    private static ScenarioStep At(int second, StepKind kind) => new() { At = TimeSpan.FromSeconds(second), Do = kind };
}
