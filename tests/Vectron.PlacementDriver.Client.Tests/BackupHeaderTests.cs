using System.Text;
using Vectron.PlacementDriver.Client.Backups;

namespace Vectron.PlacementDriver.Client.Tests;

public sealed class BackupHeaderTests
{
    [Theory]
    [InlineData("""{"version":6,""", 6)]
    [InlineData("""{"version":"6",""", 0)]
    [InlineData("""{"version":-1,""", 0)]
    [InlineData("""{"other":6,""", 0)]
    [InlineData("{}", 0)]
    [InlineData("[]", 0)]
    [InlineData("text", 0)]
    [InlineData("", 0)]
    public void ReadVersion_OfAnyStart_ReturnsTheVersionOrZero(string start, uint expected) =>
        BackupHeader.ReadVersion(Encoding.UTF8.GetBytes(start)).Should().Be(expected);
}
