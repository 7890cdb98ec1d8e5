using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.References;
using Vectron.PlacementDriver.Benchmarks.Results;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Compares linearizable lookups on a follower with an empty call.</summary>
internal sealed class ReadOnFollower() : Scenario("read-follower", "GetWorker on a follower, compared with an empty call, 64 in flight")
{
    private static readonly LoadShape Shape = new(Connections: 8, Streams: 8);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        await using var lab = await Lab.StartAsync();
        await using var emptyCall = await EmptyCallProcess.StartAsync();
        var (empty, read) = (run.Series(), run.Series());
        await run.RoundsAsync(async () =>
        {
            empty.Add((await run.Generator.RunAsync(emptyCall.Address, Lab.GetWorker, Shape)).CallsPerSecond);
            read.Add((await run.Generator.RunAsync(lab.Follower.Addresses.Grpc, Lab.GetWorker, Shape)).CallsPerSecond);
            return FormattableString.Invariant($"GetWorker {read[^1]:F0}/s, empty call {empty[^1]:F0}/s");
        });
        await lab.CheckLeaderAsync(run);
        run.Keep(new Figure("lookups a second on a follower", read) { Baseline = new("empty call", empty), AtLeast = 0.6 });
    }
}
