using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Tests.Storage;

public sealed class FreeSpaceTests
{
    [Fact]
    public void ThrowIfDiskFull_WithLessThanTheReservedSpace_ThrowsAndNamesThePath()
    {
        var guard = new FreeSpaceGuard(Path.GetTempPath(), () => FreeSpaceGuard.ReservedBytes - 1);

        var checkSpace = guard.ThrowIfDiskFull;

        checkSpace.Should().Throw<IOException>().WithMessage($"the disk of {Path.GetTempPath()} is full: *");
    }

    [Fact]
    public void ThrowIfDiskFull_WithExactlyTheReservedSpace_DoesNotThrow()
    {
        var guard = new FreeSpaceGuard(Path.GetTempPath(), () => FreeSpaceGuard.ReservedBytes);

        var checkSpace = guard.ThrowIfDiskFull;

        checkSpace.Should().NotThrow();
    }

    [Fact]
    public void ThrowIfDiskFull_WithPlentyOfSpace_ChecksAgainOnlyAfterTheInterval()
    {
        var (time, freeBytes) = (new FakeTimeProvider(), FreeSpaceGuard.AmpleFreeBytes);
        var checkSpace = new FreeSpaceGuard(Path.GetTempPath(), () => freeBytes, time).ThrowIfDiskFull;
        checkSpace();
        freeBytes = 0;

        checkSpace.Should().NotThrow();
        time.Advance(FreeSpaceGuard.RecheckInterval);
        checkSpace.Should().Throw<IOException>();
    }

    [Fact]
    public void ThrowIfDiskFull_WithLittleSpace_ChecksEveryTime()
    {
        var freeBytes = FreeSpaceGuard.AmpleFreeBytes - 1;
        var checkSpace = new FreeSpaceGuard(Path.GetTempPath(), () => freeBytes, new FakeTimeProvider()).ThrowIfDiskFull;
        checkSpace();
        freeBytes = 0;

        checkSpace.Should().Throw<IOException>();
    }
}
