using System.Diagnostics;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Workers;

/// <summary>Three workers hold a written collection, and an operator says what has become of their disks.</summary>
public sealed class DiskCommandTests
{
    private const string Waiting = "waiting up to 15 s for worker 2 to become suspect";

    [Fact]
    public async Task DiskLost_OfARunningWorker_WaitsNeitherInADryRunNorWithForce()
    {
        await using var fixture = await StartAsync();

        var dryRun = await fixture.RunAsync("worker", "disk-lost", "2", "--dry-run");
        var forcedDryRun = await fixture.RunAsync("worker", "disk-lost", "2", "--force", "--dry-run");
        fixture.Replication.Current.Workers[2].IsRetired.Should().BeFalse();
        var forced = await fixture.RunAsync("worker", "disk-lost", "2", "--force", "--yes");

        dryRun.ExitCode.Should().Be((int)ExitCode.Refused);
        dryRun.Errors.Should().ContainAll("worker 2 cannot be declared lost", "--force");
        new[] { forcedDryRun.ExitCode, forced.ExitCode }.Should().AllBeEquivalentTo(0);
        (dryRun.Hints + forced.Hints).Should().NotContain(Waiting);
        fixture.Replication.Current.Workers[2].IsRetired.Should().BeTrue();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task DiskLost_OfAWorkerThatKeepsRunning_IsRefusedAfterTheWait()
    {
        await using var fixture = await StartAsync();
        var start = Stopwatch.GetTimestamp();

        var run = await fixture.RunAsync("worker", "disk-lost", "2", "--yes");

        Stopwatch.GetElapsedTime(start).Should().BeGreaterThanOrEqualTo(TimeSpan.FromSeconds(15));
        run.ExitCode.Should().Be((int)ExitCode.Refused);
        run.Hints.Should().Contain(Waiting);
        run.Errors.Should().ContainAll("worker 2 cannot be declared lost", "--force");
        fixture.Replication.Current.Workers[2].IsRetired.Should().BeFalse();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task DiskLost_OfAWorkerThatHasJustLostPower_WaitsUntilItIsSuspect()
    {
        await using var fixture = await StartAsync();
        await fixture.Workers[1].StopSilentlyAsync();

        var run = await fixture.RunAsync("worker", "disk-lost", "2", "--yes");

        run.ExitCode.Should().Be(0, run.ToString());
        run.Hints.Should().Contain(Waiting);
        fixture.Replication.Current.Workers[2].IsRetired.Should().BeTrue();
    }

    [Fact]
    public async Task DiskLost_ThatForceWouldNotAllow_IsRefusedWithoutAWait()
    {
        await using var fixture = await StartAsync();
        fixture.Replication.Apply(new DeclareRestore("")).IsAccepted.Should().BeTrue();

        var run = await fixture.RunAsync("worker", "disk-lost", "2", "--yes");

        run.ExitCode.Should().Be((int)ExitCode.Refused);
        run.Errors.Should().Contain("frozen");
        run.Hints.Should().NotContain(Waiting);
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
