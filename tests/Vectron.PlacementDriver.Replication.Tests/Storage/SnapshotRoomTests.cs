using Microsoft.Extensions.Logging.Abstractions;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Storage;

/// <summary>A node exits when its log runs out of space, so a snapshot must leave that space free.</summary>
public sealed class SnapshotRoomTests : IDisposable
{
    private const int MiB = 1 << 20;

    private readonly TestFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public void Save_WhenTheSnapshotDoesNotFit_LeavesSpaceForTheLog()
    {
        var minFreeBytes = long.MaxValue;
        var store = Open(capacity: 50 * MiB, free => minFreeBytes = Math.Min(free, minFreeBytes));

        var save = () => store.Save(new Megabytes(100), 1, 1);

        save.Should().Throw<IOException>().WithMessage("*no room*");
        minFreeBytes.Should().BeGreaterThan(FreeSpace.Reserve);
        Directory.GetFiles(folder.Path).Should().BeEmpty();
    }

    [Fact]
    public void Save_OfASmallState_SucceedsOnAnAlmostFullDisk()
    {
        var store = Open(capacity: FreeSpace.Reserve + (3 * MiB));

        store.Save(new Megabytes(2), 1, 1);

        store.Current.Should().NotBeNull();
    }

    private SnapshotStore Open(long capacity, Action<long>? onMeasured = null) => new(folder.Path, NullLogger.Instance, new FreeSpace(folder.Path, () =>
    {
        var free = capacity - Directory.GetFiles(folder.Path).Sum(path => new FileInfo(path).Length);
        onMeasured?.Invoke(free);
        return free;
    }));

    private sealed class Megabytes(int count) : ICapturedState
    {
        public void WriteTo(Stream stream)
        {
            var piece = new byte[MiB];
            for (var i = 0; i < count; i++)
            {
                stream.Write(piece);
            }
        }
    }
}
