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
    [InlineData("Certs/MyCluster/production/node1/key")]
    [InlineData("backups/PostgreSQL/node1/20270104/full")]
    [InlineData("VectronPDBackup-2027-01-04-node1-full")]
    [InlineData("Backups/MyCluster/production/node1")]
    [InlineData("volumes/k8s/s3bucket/eu1a/node1backup")]
    [InlineData("backups/3f2504e0-4f89-11d3-9a0c-0305e82c3301/full")]
    public void OrdinaryName_IsShown(string name) => SecretText.IsKeyOrToken(name).Should().BeFalse();

    [Theory]
    [InlineData("-", "DEMO", "3f2504e0-4f89-11d3-9a0c-0305e82c3301")]
    [InlineData("_", "Demo", "12345678-abcd-4abc-8123-123456abcdef")]
    [InlineData("_", "demo_key", "4f9a8b7c6d5e4f3a2b1c", "AK7Q2M9X4T8B1Z5C")]
    [InlineData("/", "a8k3j2h1g9f8d7s6a5q4", "w3e2r1t0y9u8i7o6p5l4")]
    public void Token_WithPartsInOneCase_IsHidden(string separator, params string[] parts) =>
        SecretText.IsKeyOrToken(string.Join(separator, parts)).Should().BeTrue();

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
