using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Simulator.Workers;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Collections;

/// <summary>Shrinks a cluster from three workers to one, as the warning of a lower factor advises.</summary>
public sealed partial class ShrinkingTests
{
    private static readonly string[] Lower =
        ["placement", "set", "docs", "--replication-factor", "1", "--rate", "100000", "--yes"];

    private readonly SkippingClock time = new();

    [Theory]
    [Trait("Category", "Long")]
    [InlineData(WorkerKind.Today, 1)]
    [InlineData(WorkerKind.Today, 3)]
    [InlineData(WorkerKind.FullSnapshots, 2)]
    public async Task AdvisedSteps_LeaveAllVectorsOnTheChosenWorker(WorkerKind kind, ulong keptId)
    {
        await using var fixture = await StartAsync(kind);
        var leavingIds = fixture.Workers.All.Where(worker => worker.Id != keptId).Select(worker => $"{worker.Id}");
        var warning = (await RunAsync(fixture, [.. Lower, "--dry-run"])).Errors;
        warning.Should().Contain("some may stay on workers that you want to remove");
        var steps = QuotedCommand().Matches(warning).Select(match => match.Groups[1].Value).ToArray();
        steps.Should().Equal("scheduling pause repair", "worker drain ID", "scheduling resume repair");

        await RunAsync(fixture, steps[0].Split(' '));
        await RunAsync(fixture, Lower);

        // An operator may take a while, and nothing may be deleted meanwhile.
        await PassHeartbeatsAsync(fixture, 20);
        foreach (var id in leavingIds)
        {
            await RunAsync(fixture, [.. steps[1].Replace("ID", id, StringComparison.Ordinal).Split(' '), "-y"]);
        }

        await RunAsync(fixture, steps[2].Split(' '));

        (await WaitForRemovalsAsync(fixture)).Should().Equal(keptId, keptId);
        foreach (var id in leavingIds)
        {
            await Eventually.ResultAsync(
                async () =>
                {
                    await PassHeartbeatsAsync(fixture, 1);
                    return await fixture.RunAsync("worker", "remove", id, "--yes");
                },
                run => run.ExitCode == 0);
        }

        fixture.Workers.All.Single(worker => worker.Id == keptId).GetVectorIds("docs").Should().HaveCount(300);
    }

    private static async Task<CliRun> RunAsync(LiveWorkersFixture fixture, string[] arguments)
    {
        var run = await fixture.RunAsync(arguments);
        run.ExitCode.Should().Be(0, run.ToString());
        return run;
    }

    private async Task<LiveWorkersFixture> StartAsync(WorkerKind kind)
    {
        var fixture = await LiveWorkersFixture.StartInProcessAsync(kind: kind, time: time);
        fixture.Docs.Write(300);
        await fixture.ReportWritesAsync();

        // Removals wait until the workers have run for five minutes.
        await PassHeartbeatsAsync(fixture, 62);
        return fixture;
    }

    // Returns the worker of each shard's last copy.
    private async Task<ulong[]> WaitForRemovalsAsync(LiveWorkersFixture fixture)
    {
        var copies = await Eventually.ResultAsync(
            async () =>
            {
                await PassHeartbeatsAsync(fixture, 1);
                return await fixture.GetCopiesAsync();
            },
            copies => copies.Length == 2);
        return [.. copies.Select(copy => copy.WorkerId)];
    }

    private async Task PassHeartbeatsAsync(LiveWorkersFixture fixture, int count)
    {
        for (var i = 0; i < count; i++)
        {
            time.Skip(TimeSpan.FromSeconds(5));
            await fixture.Workers.SendHeartbeatsAsync();
        }
    }

    [GeneratedRegex("'vectron-pd ([^']+)'")]
    private static partial Regex QuotedCommand();
}
