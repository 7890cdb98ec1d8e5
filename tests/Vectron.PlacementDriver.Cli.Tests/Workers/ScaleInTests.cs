using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Workers;

/// <summary>A worker leaves with its disk, and a new one starts at its address.</summary>
public sealed class ScaleInTests
{
    private const string Advice = "disk will be deleted, run 'vectron-pd worker decommission 4'";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Decommission_AsEveryStepAdvises_GivesTheNextWorkerANewId(bool removesFirst)
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        (await StartWorkerAsync(fixture)).Should().Be("4");

        (await fixture.RunAsync("worker", "drain", "4", "--wait")).Output.Should().Contain(Advice);
        (await fixture.RunAsync("doctor", "-o", "json")).Output.Should().Contain(Advice);
        (await fixture.RunAsync("worker", "remove", "4", "--dry-run")).Output.Should().Contain(Advice);
        if (removesFirst)
        {
            (await fixture.RunAsync("worker", "remove", "4")).Output.Should().Contain(Advice);
        }

        var decommission = await fixture.RunAsync("worker", "decommission", "4", "--wait");

        decommission.ExitCode.Should().Be(0);
        fixture.Replication.Current.FindWorker(4).Should().BeNull();
        (await StartWorkerAsync(fixture)).Should().Be("5");
        fixture.Replication.Current.Workers[5].IsDraining.Should().BeFalse();
    }

    // Like today's workers, this one sends no data_incarnation, so the driver cannot tell its disks apart.
    private static async Task<string> StartWorkerAsync(LiveWorkersFixture fixture)
    {
        var request = new RegisterWorkerRequest { GrpcAddress = "127.0.0.1:1", RaftAddress = "127.0.0.1:2" };
        var id = (await fixture.Client.RegisterWorkerAsync(request)).Value.WorkerId;
        await fixture.Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = id });
        return id;
    }
}
