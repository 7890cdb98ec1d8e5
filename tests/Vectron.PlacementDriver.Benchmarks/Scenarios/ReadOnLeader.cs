using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.References;
using Vectron.PlacementDriver.Benchmarks.Results;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Compares lookups on the leader with an empty call, while nothing is written.</summary>
internal sealed class ReadOnLeader() : Scenario("read-leader", "GetWorker on the leader, compared with an empty call")
{
    private static readonly LoadShape Shape = new(Connections: 32, Streams: 32);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        await using var lab = await Lab.StartAsync();
        await using var emptyCall = await EmptyCallProcess.StartAsync();
        var (empty, read) = (run.Series(), run.Series());
        await run.RoundsAsync(async () =>
        {
            empty.Add((await run.Generator.RunAsync(emptyCall.Address, Lab.GetWorker, Shape)).CallsPerSecond);
            read.Add((await run.Generator.RunAsync(lab.Leader.Addresses.Grpc, Lab.GetWorker, Shape)).CallsPerSecond);
            return FormattableString.Invariant($"GetWorker {read[^1]:F0}/s, empty call {empty[^1]:F0}/s");
        });
        await lab.CheckLeaderAsync(run);
        run.Keep(new Figure("lookups a second on the leader", read) { Baseline = new("empty call", empty), AtLeast = 0.8 });
    }
}
