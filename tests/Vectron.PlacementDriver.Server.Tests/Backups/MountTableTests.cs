using Vectron.PlacementDriver.Server.Backups;

namespace Vectron.PlacementDriver.Server.Tests.Backups;

public sealed class MountTableTests
{
    private const string Root = "22 1 8:1 / / rw shared:1 master:2 - ext4 /dev/sda1 rw\n";

    [Theory]
    [InlineData(@"/my\040share", "/my share")]
    [InlineData(@"/a\011b\012c", "/a\tb\nc")]
    [InlineData(@"/a\134040", @"/a\040")]
    [InlineData("/certs\r", "/certs\r")]
    [InlineData("/a\rb\fc\u0085d\u2028\ufffd", "/a\rb\fc\u0085d\u2028\ufffd")]
    public void Find_WithAnyCharacterInAName_ReadsIt(string written, string name)
    {
        var table = new MountTable($"{Root}40 22 0:50 {written} {written} rw - nfs4 nas:{written} rw\n");

        table.Find($"{name}/pd").Should().Be(new Mount(name, "nfs4", $"nas:{name}", name));
        table.Find($"{name}2")!.Point.Should().Be("/");
    }

    // Each mount is written as "id parent point", and its source is its id.
    [Theory]
    [InlineData("40 22 /mnt,41 40 /mnt/pd", "41")]
    [InlineData("40 22 /mnt/pd,41 22 /mnt", "41")]
    [InlineData("41 22 /mnt,40 22 /mnt/pd", "41")]
    [InlineData("41 40 /mnt,40 22 /mnt", "41")]
    [InlineData("40 22 /mnt,41 40 /mnt/pd,42 40 /mnt", "42")]
    [InlineData("40 22 /mnt/pd,41 22 /mnt,42 41 /mnt/pd", "42")]
    public void Find_AmongMountsThatCoverEachOther_ReturnsTheVisibleOne(string mounts, string expected)
    {
        var lines = mounts.Split(',').Select(mount => mount.Split(' '))
            .Select(fields => $"{fields[0]} {fields[1]} 0:1 / {fields[2]} rw - tmpfs {fields[0]} rw\n");

        new MountTable(Root + string.Concat(lines)).Find("/mnt/pd/backups")!.Source.Should().Be(expected);
    }

    [Theory]
    [InlineData("1 1 0:1 / / rw - rootfs  rw", "rootfs")]
    [InlineData("40 22 0:1 / /data rw - ext4 - rw", "ext4")]
    [InlineData("40 22 0:1 / /other rw - ext4 /dev/sdb rw", null)]
    [InlineData("40 22 0:1 / /data rw - ext4\n40 22\n\n-", null)]
    public void Find_InAnUnusualTable_ReturnsWhatIsKnown(string text, string? type) =>
        (new MountTable(text).Find("/data")?.Type).Should().Be(type);

    [LinuxFact("reads /proc/self/mountinfo")]
    public void Find_InTheRealTable_FindsProc() =>
        new MountTable(MountTable.ReadText()).Find("/proc/self")!.Type.Should().Be("proc");
}
