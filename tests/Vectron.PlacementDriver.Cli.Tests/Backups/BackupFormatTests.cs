using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Cli.Tests.Backups;

/// <summary>Tests that backups keep up with the feature levels. The CLI uses the library's format.</summary>
public sealed class BackupFormatTests
{
    [Fact]
    public async Task Backup_HasTheNewestFeatureLevel()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        using var backup = new MemoryStream();

        await fixture.Client.Admin.TakeBackupAsync(backup);

        backup.Position = 0;
        SnapshotCodec.Read(backup).FeatureLevel.Should().Be(FeatureLevels.Newest);
        PlacementDriverAdmin.NewestBackupVersion.Should().Be(FeatureLevels.Newest);
    }
}
