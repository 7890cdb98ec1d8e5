using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Tests.Settings;

namespace Vectron.PlacementDriver.Server.Tests.Hosting;

/// <summary>
/// A node refuses to start in a data directory of the older placement driver, which was written in Go. A
/// <c>nodehost-N</c> directory belongs to that driver, and an <c>identity.json</c> file belongs to this one.
/// </summary>
public sealed class GoDriverDataTests : IDisposable
{
    private readonly DirectoryInfo root = Directory.CreateTempSubdirectory("vectron-pd-go-");

    public void Dispose() => root.Delete(recursive: true);

    [Theory]
    [InlineData("node-1/nodehost-1/dragonboat.ds")]
    [InlineData("node-2/nodehost-2/dragonboat.ds")]
    [InlineData("nodehost-1/dragonboat.ds")]
    [InlineData("node-1/nodehost-1/dragonboat.ds", "node-2/identity.json")]
    public void ThrowIfPresent_DirectoryWithGoDriverData_ThrowsAndNamesTheDirectory(params string[] files) =>
        PrepareStartupCheck(files).Should().Throw<DataDirectoryException>().WithMessage($"*{Path.GetDirectoryName(files[0])}*vectron-pd import*");

    [Theory]
    [InlineData]
    [InlineData("nodehost-1/dragonboat.ds", "node-1/identity.json")]
    [InlineData("node-1/lock", "node-notes/readme")]
    [InlineData("node-1/nodehost-1/dragonboat.ds", "node-1/identity.json")]
    [InlineData("node-2/nodehost-2/dragonboat.ds", "node-2/identity.json")]
    public void ThrowIfPresent_DirectoryThatIsEmptyOrUsedByThisDriver_DoesNotThrow(params string[] files) => PrepareStartupCheck(files).Should().NotThrow();

    private Action PrepareStartupCheck(string[] files)
    {
        foreach (var file in files)
        {
            _ = root.CreateSubdirectory(Path.GetDirectoryName(file)!);
            File.WriteAllText(Path.Combine(root.FullName, file), "");
        }

        return () => GoDriverData.ThrowIfPresent(TestSettingsReader.Read().Options with { DataDirectory = root.FullName });
    }
}
