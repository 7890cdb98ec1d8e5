using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.Testing.States;

namespace Vectron.PlacementDriver.Server.Tests.Backups;

public sealed partial class BackupScheduleTests
{
    [Fact]
    public async Task Split_GetsABackupAtOnce_AndOnlyThenMaySeal()
    {
        var scenario = new SplittingCluster();
        scenario.Cluster.Apply(new StartReshapes(scenario.PlanReshapes()) { TakesBackups = true });
        var isDiskFull = false;
        createFile = path => isDiskFull ? throw new IOException("the disk has failed") : File.Create(path);
        using var schedule = CreateSchedule(replication);
        await schedule.RunOnceAsync(CancellationToken.None);
        replication.Restore(scenario.Cluster.Current with
        {
            Identity = replication.Current.Identity,
            AppliedIndex = replication.Current.AppliedIndex,
        });

        isDiskFull = true;
        await schedule.RunOnceAsync(CancellationToken.None);
        replication.Current.Reshapes[1].AwaitsBackup.Should().BeTrue();

        isDiskFull = false;
        time.Advance(TimeSpan.FromMinutes(1));
        await schedule.RunOnceAsync(CancellationToken.None);
        replication.Current.Reshapes[1].AwaitsBackup.Should().BeNull();
        BackupFiles.Select(ReadBackup).Should().Contain(backup => backup.Shards.Count == 3);
    }
}
