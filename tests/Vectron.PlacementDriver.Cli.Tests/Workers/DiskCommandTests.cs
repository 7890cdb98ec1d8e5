using Grpc.Core;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Fakes;

namespace Vectron.PlacementDriver.Cli.Tests.Workers;

/// <summary>Three workers hold a written collection, and an operator says what has become of their disks.</summary>
public sealed class DiskCommandTests
{
    [Fact]
    public async Task DiskLost_OfAWorkerThatTheMajorityNeeds_IsRefusedUnlessForced()
    {
        await using var fixture = await StartAsync();
        (await fixture.RunAsync("worker", "disk-lost", "3", "--yes")).ExitCode.Should().Be(0);

        var dryRun = await fixture.RunAsync("worker", "disk-lost", "2", "--dry-run");
        var refused = await fixture.RunAsync("worker", "disk-lost", "2", "--yes");
        var forcedDryRun = await fixture.RunAsync("worker", "disk-lost", "2", "--force", "--dry-run");
        fixture.Replication.Current.Workers[2].IsRetired.Should().BeFalse();
        var forced = await fixture.RunAsync("worker", "disk-lost", "2", "--force", "--yes");

        new[] { dryRun.ExitCode, refused.ExitCode }.Should().AllBeEquivalentTo((int)ExitCode.Refused);
        refused.Errors.Should().ContainAll("worker 2 cannot be declared lost", "no majority", "--force");
        new[] { forcedDryRun.ExitCode, forced.ExitCode }.Should().AllBeEquivalentTo(0);
        fixture.Replication.Current.Workers[2].IsRetired.Should().BeTrue();
    }

    [Fact]
    public async Task DiskSound_AsDoctorsFirstFindingAdvises_AdmitsTheRefusedWorker()
    {
        await using var fixture = await StartAsync();
        await Task.WhenAll(fixture.Workers.All.Select(each => each.StopSilentlyAsync()));
        var worker = fixture.Replication.Current.Workers[1];
        var registration = new RegisterWorker(
            worker.GrpcAddress, worker.RaftAddress, [], worker.Resources, worker.Location, worker.DataIncarnation);
        fixture.Replication.Apply(registration with { Capabilities = [WorkerCapability.HasData] });
        var tooEarly = await fixture.RunAsync("worker", "disk-sound", "1", "--yes");
        fixture.Replication.Apply(registration).IsAccepted.Should().BeFalse();

        var doctor = await fixture.RunAsync("doctor");
        (await fixture.RunAsync("worker", "disk-sound", "1", "--dry-run")).ExitCode.Should().Be(0);
        fixture.Replication.Apply(registration).IsAccepted.Should().BeFalse();
        var sound = await fixture.RunAsync("worker", "disk-sound", "1", "--yes");

        tooEarly.ExitCode.Should().Be((int)ExitCode.Refused);
        doctor.Output.Should().Match("error   worker 1 at * is refused*volume*disk-sound 1*disk-lost 1*");
        sound.Output.Should().Contain("worker 1 may register without has_data");
        fixture.Replication.Apply(registration).Id.Should().Be(1);
    }

    [Theory]
    [InlineData("Method is unimplemented.", "this node runs an older version")]
    [InlineData("Service is unimplemented.", "or this is not its gRPC address")]
    public async Task DiskSound_WhereTheCallIsUnknown_TellsAnOlderNodeFromAWrongPort(string detail, string expected)
    {
        await using var node = await FakeDriverNode.StartFailingAsync(StatusCode.Unimplemented, detail);

        var run = await InProcessCli.RunAsync(["worker", "disk-sound", "1", "--yes", "--address", node.Address]);

        run.ExitCode.Should().Be((int)ExitCode.Refused);
        run.Errors.Should().Contain(expected);
    }

    [Fact]
    public async Task DiskLost_AtALevelWithoutTheGuard_SaysSo()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync(FeatureLevels.OldestServed);

        var run = await fixture.RunAsync("worker", "disk-lost", "3", "--yes");

        run.Errors.Should().Contain("the driver retires even a running worker");
    }

    private static async Task<LiveWorkersFixture> StartAsync()
    {
        var fixture = await LiveWorkersFixture.StartInProcessAsync();
        fixture.Docs.Write(count: 50);
        await fixture.ReportWritesAsync();
        await Eventually.TrueAsync(() => fixture.Replication.Current.Shards.Values.All(
            shard => shard.LeaderViews.All(leaderId => leaderId != 0)));
        return fixture;
    }
}
