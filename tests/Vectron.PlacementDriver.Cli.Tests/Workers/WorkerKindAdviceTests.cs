using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Cli.Tests.Workers;

public sealed class WorkerKindAdviceTests
{
    [Theory]
    [InlineData(WorkerKind.Today)]
    [InlineData(WorkerKind.FullSnapshots)]
    [Trait("Category", "Long")]
    public async Task Commands_SayBeforeAnyChangeIfReplacementsStartEmpty(WorkerKind kind)
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync(kind: kind);
        fixture.Docs.Write(20);
        await fixture.ReportWritesAsync();

        foreach (var command in (string[])["drain 3 --yes", "disk-lost 3 --force --dry-run", "disk-lost 3 --force"])
        {
            var run = await fixture.RunAsync(["worker", .. command.Split(' ')]);

            (run.Output + run.Errors).Contains("start empty", StringComparison.Ordinal)
                .Should().Be(kind == WorkerKind.Today, run.ToString());
        }
    }
}
