using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Tests.Storage;

public sealed class FreeSpaceTests
{
    [Fact]
    public void Require_LessThanTheReserve_SaysWhichDiskIsFull()
    {
        var space = new FreeSpace(Path.GetTempPath(), () => FreeSpace.Reserve - 1);

        var require = space.Require;

        require.Should().Throw<IOException>().WithMessage($"the disk of {Path.GetTempPath()} is full: *");
    }

    [Fact]
    public void Require_ExactlyTheReserve_DoesNotThrow()
    {
        var space = new FreeSpace(Path.GetTempPath(), () => FreeSpace.Reserve);

        var require = space.Require;

        require.Should().NotThrow();
    }

    [Fact]
    public void Require_WithPlentyOfSpace_ChecksAgainOnlyAfterTheInterval()
    {
        var (time, free) = (new FakeTimeProvider(), FreeSpace.AmpleFreeBytes);
        var require = new FreeSpace(Path.GetTempPath(), () => free, time).Require;
        require();
        free = 0;

        require.Should().NotThrow();
        time.Advance(FreeSpace.RecheckInterval);
        require.Should().Throw<IOException>();
    }

    [Fact]
    public void Require_WithLittleSpace_ChecksEveryTime()
    {
        var free = FreeSpace.AmpleFreeBytes - 1;
        var require = new FreeSpace(Path.GetTempPath(), () => free, new FakeTimeProvider()).Require;
        require();
        free = 0;

        require.Should().Throw<IOException>();
    }
}
