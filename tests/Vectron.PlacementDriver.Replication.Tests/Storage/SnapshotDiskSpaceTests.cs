using Microsoft.Extensions.Logging.Abstractions;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Storage;

/// <summary>A node exits when its log runs out of space, so a snapshot must leave disk space for the log.</summary>
public sealed class SnapshotDiskSpaceTests : IDisposable
{
    private const int MiB = 1 << 20;

    private readonly TestFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public void Save_WhenTheSnapshotDoesNotFit_LeavesSpaceForTheLog()
    {
        var minFreeBytes = long.MaxValue;
        var store = CreateStore(diskCapacityBytes: 50 * MiB, free => minFreeBytes = Math.Min(free, minFreeBytes));

        var save = () => store.Save(new FakeCapturedState(100), 1, 1);

        save.Should().Throw<IOException>().WithMessage("*no room*");
        minFreeBytes.Should().BeGreaterThan(FreeSpaceGuard.ReservedBytes);
        Directory.GetFiles(folder.Path).Should().BeEmpty();
    }

    [Fact]
    public void Save_OfASmallState_SucceedsOnAnAlmostFullDisk()
    {
        var store = CreateStore(diskCapacityBytes: FreeSpaceGuard.ReservedBytes + (3 * MiB));

        store.Save(new FakeCapturedState(2), 1, 1);

        store.Current.Should().NotBeNull();
    }

    private SnapshotStore CreateStore(long diskCapacityBytes, Action<long>? onMeasured = null) => new(folder.Path, NullLogger.Instance, new FreeSpaceGuard(folder.Path, () =>
    {
        var free = diskCapacityBytes - Directory.GetFiles(folder.Path).Sum(path => new FileInfo(path).Length);
        onMeasured?.Invoke(free);
        return free;
    }));

    private sealed class FakeCapturedState(int sizeMiB) : ICapturedState
    {
        public void WriteTo(Stream stream)
        {
            var chunk = new byte[MiB];
            for (var i = 0; i < sizeMiB; i++)
            {
                stream.Write(chunk);
            }
        }
    }
}
