using System.Text.Json;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Cli.Tests.Workers;

/// <summary>Three workers hold a collection with a factor of three, and two more hold nothing.</summary>
public sealed class DecommissionCommandTests
{
    [Fact]
    public async Task Wait_EndsOnceTheIdsAreRetired_AndPrintsARevocationForEach()
    {
        await using var fixture = await StartAsync();

        var dryRun = await fixture.RunAsync("worker", "decommission", "4", "5", "--dry-run");
        fixture.Replication.Current.Workers.Values.Should().NotContain(worker => worker.IsDraining);
        var run = await fixture.RunAsync("worker", "decommission", "4", "w5.test", "--wait");

        dryRun.ExitCode.Should().Be(0);
        run.ExitCode.Should().Be(0, run.Errors);
        run.Output.Should().ContainAll(
            "decommissioned workers 4, 5",
            "\n  vectron-pd access revoke w4.test:9191\n",
            "\n  vectron-pd access revoke w5.test:9191\n");
        fixture.Replication.Current.Workers.Keys.Should().Equal(1, 2, 3);
        fixture.Replication.Current.Revocations.Should().BeNull();
    }

    [Fact]
    public async Task Repeat_AfterANewWorkerTookTheAddress_DoesNotAdviseToRevokeIt()
    {
        await using var fixture = await StartAsync();
        await fixture.RunAsync("worker", "decommission", "4", "--wait");
        await RegisterAsync(fixture, 4);

        var run = await fixture.RunAsync("worker", "decommission", "4", "--wait", "-o", "json");

        run.ExitCode.Should().Be(0);
        run.Output.Should().NotContain("revoke");
        using var json = JsonDocument.Parse(run.Output);
        json.RootElement.GetProperty("workerIds").EnumerateArray().Select(id => id.GetInt32()).Should().Equal(4);
        json.RootElement.GetProperty("changed").GetBoolean().Should().BeFalse();
    }

    [Theory]
    [InlineData("3 4 5", ExitCode.Refused, "worker '3' cannot be drained")]
    [InlineData("4 9", ExitCode.NotFound, "'9' not found")]
    internal async Task Refusal_NamesTheCause_AndDrainsNobody(string ids, ExitCode code, string cause)
    {
        await using var fixture = await StartAsync();

        var run = await fixture.RunAsync(["worker", "decommission", .. ids.Split(' '), "--yes"]);

        run.ExitCode.Should().Be((int)code);
        run.Errors.Should().Contain(cause);
        fixture.Replication.Current.Workers.Values.Should().NotContain(worker => worker.IsDraining);
    }

    private static async Task<LiveWorkersFixture> StartAsync()
    {
        var fixture = await LiveWorkersFixture.StartInProcessAsync();
        await fixture.RunAsync("scheduling", "pause", "rebalance");
        await RegisterAsync(fixture, 4);
        await RegisterAsync(fixture, 5);
        return fixture;
    }

    private static async Task RegisterAsync(LiveWorkersFixture fixture, int number)
    {
        var registration = new RegisterWorker(
            $"w{number}.test:9190", $"w{number}.test:9191", [], new(0, 0, 0), new("", "", ""), DataIncarnation: "");
        await fixture.Replication.ProposeAsync(registration, null, null, DateTime.MaxValue, CancellationToken.None);
    }
}
