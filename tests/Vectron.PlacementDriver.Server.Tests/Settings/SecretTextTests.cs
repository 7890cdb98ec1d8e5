using System.Buffers.Text;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Server.Tests.Settings;

public sealed class SecretTextTests
{
    [Theory]
    [InlineData("volumes/vectron/placementdriver/production/mondey")]
    [InlineData("Vectron_Production_Backup_2027-01-04")]
    [InlineData("Backups/VectronPD/EU/node1/2027/01/04/full")]
    [InlineData("Vectron-Backup-20270104T120000Z-Node2")]
    [InlineData("VectronProductionBackup20270104T120000Z")]
    [InlineData("weeklyBackupOfProductionCluster_2027")]
    [InlineData("Prod_Backup_3f2504e0-4f89-11d3-9a0c-0305e82c3301")]
    public void OrdinaryName_IsShown(string name) => SecretText.IsKeyOrToken(name).Should().BeFalse();

    [Theory]
    [InlineData(24)]
    [InlineData(32)]
    [InlineData(64)]
    public void RandomKeys_InEveryEncoding_AreHidden(int length)
    {
        var random = new Random(length);
        var key = new byte[length];
        var shown = new List<string>();
        for (var i = 0; i < 3_000; i++)
        {
            random.NextBytes(key);

            // The letter and the digit rule out an absolute path and a name without digits, which are no tokens.
            string[] forms =
                [Convert.ToBase64String(key), Base64Url.EncodeToString(key), Convert.ToHexStringLower(key)];
            shown.AddRange(forms.Select(form => $"a{form[1..^1]}7").Where(form => !SecretText.IsKeyOrToken(form)));
        }

        shown.Should().BeEmpty();
    }
}
