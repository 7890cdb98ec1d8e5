using System.Collections.Concurrent;
using System.Text;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Cli.Tests.Backups;

/// <summary>Tests that backups keep up with the feature levels.</summary>
public sealed class BackupFormatTests : IDisposable
{
    private readonly string directory = Directory.CreateTempSubdirectory("vectron-pd-format-").FullName;

    private string BackupPath => Path.Combine(directory, "backup.jsonl");

    public void Dispose() => Directory.Delete(directory, recursive: true);

    [Fact]
    public void NewestBackupVersion_IsTheNewestFeatureLevel() =>
        PlacementDriverAdmin.NewestBackupVersion.Should().Be(FeatureLevels.Newest);

    [Fact]
    [Trait("Category", "Long")]
    public async Task Backup_ByEachRoute_EqualsTheStateAtTheNewestLevel()
    {
        await using var fixture = await StartScrubbedClusterAsync();
        var states = new ConcurrentQueue<PlacementSnapshot>();
        fixture.Replication.Observe((state, _) => states.Enqueue(state));
        using var stream = new MemoryStream();

        var description = await fixture.Client.Admin.TakeBackupAsync(stream);
        await fixture.RunAsync("backup", BackupPath);
        var piped = await CliProcess.RunAsync("backup", "-", "--address", fixture.Address, "--timeout", "1m");

        string[] backups =
            [Encoding.UTF8.GetString(stream.ToArray()), await File.ReadAllTextAsync(BackupPath), piped.Output];
        backups.Should().BeSubsetOf(states.Select(state => Serialize(state, FeatureLevels.Newest)));
        description.Omissions.Should().BeEmpty();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Backup_InFormat4_NamesWhatItDrops()
    {
        await using var fixture = await StartScrubbedClusterAsync();
        await File.WriteAllTextAsync(BackupPath, Serialize(fixture.Replication.Current, format: 4));

        var check = await InProcessCli.RunAsync("backup", "check", BackupPath);

        check.ExitCode.Should().Be(0);
        check.Errors.Should().ContainAll("older format 4", "scrub records", "kinds of marks", "route_grace_ms");
    }

    private static async Task<LiveWorkersFixture> StartScrubbedClusterAsync()
    {
        var fixture = await LiveWorkersFixture.StartInProcessAsync();
        fixture.Replication.Apply(new UpdateSettings([new SettingValue("route_grace_ms", 35_000)]));
        var state = fixture.Replication.Current;
        var shards = state.Shards.Select(pair => KeyValuePair.Create(pair.Key, pair.Value with
        {
            Scrub = new ScrubRecord { ComparedIds = pair.Value.Replicas },
            CopyRecords = [new CopyRecord(3, CopyReason.Stale, state.Revision)],
        }));
        fixture.Replication.Restore(state with { Shards = state.Shards.SetItems(shards) });
        return fixture;
    }

    private static string Serialize(PlacementSnapshot state, int format)
    {
        using var stream = new MemoryStream();
        SnapshotCodec.Write(state, stream, format);
        return Encoding.UTF8.GetString(stream.ToArray());
    }
}
