using System.Text;
using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.Server.Tests.Hosting;

public sealed class FileSizeLimitTests : IDisposable
{
    private static readonly FileSizeLimit Limit = new("a sample", 40 * 1024);

    private readonly string path = Path.GetTempFileName();

    public void Dispose() => File.Delete(path);

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(40 * 1024)]
    public void File_WithinTheLimit_IsReadWhole(int length)
    {
        byte[] content = [.. Enumerable.Range(0, length).Select(number => (byte)(number % 251))];
        File.WriteAllBytes(path, content);

        Limit.ReadBytes(path).Should().Equal(content);
    }

    [Fact]
    public void File_BeyondTheLimit_IsNamedWithTheLimit()
    {
        File.WriteAllBytes(path, new byte[Limit.MaxBytes + 1]);

        Limit.Invoking(limit => limit.ReadText(path)).Should().Throw<IOException>()
            .WithMessage($"{path} is too large: a sample may have at most 40 KiB");
    }

    [Fact]
    public void Text_FollowsItsByteOrderMark()
    {
        File.WriteAllText(path, "\u00e9\r\nb", Encoding.Unicode);

        Limit.ReadLines(path).Should().Equal("\u00e9", "b");
    }

    [LinuxFact("it reads /dev/zero")]
    public void Device_ThatNeverEnds_IsRefused() =>
        Limit.Invoking(limit => limit.ReadBytes("/dev/zero")).Should().Throw<IOException>().WithMessage("*too large*");
}
