namespace Vectron.PlacementDriver.Scrubbing.Tests;

public sealed class ScrubMemoryTests
{
    private readonly ScrubClock time = new();

    [Fact]
    [Trait("Category", "Long")]
    public void Memory_Holds100000ShardsWithIdsOf64Bytes()
    {
        var memory = new ScrubMemory(time);
        var vectors = CreateVectors(idLength: 64);

        for (ulong id = 1; id <= 100_000; id++)
        {
            memory.Store(id, vectors);
        }

        memory.IsFull.Should().BeFalse();
        memory.Read(100_000).Should().Equal(vectors);
    }

    [Fact]
    public void FullMemory_KeepsItsIds_UntilTheirShardIsNoLongerVisited()
    {
        var memory = new ScrubMemory(time, maxBytes: 1_600);
        var vectors = CreateVectors(idLength: 36);
        Visit(1, 2, 3);
        time.Skip(TimeSpan.FromDays(6));
        Visit(3, 2);
        (memory.IsFull, memory.Read(1).Count, memory.Read(3).Count).Should().Be((true, 16, 0));

        time.Skip(TimeSpan.FromDays(1));
        Visit(3);

        (memory.IsFull, memory.Read(1).Count, memory.Read(3).Count).Should().Be((false, 0, 16));
        memory.Read(2).Should().Equal(vectors);

        void Visit(params ulong[] shardIds) => Array.ForEach(shardIds, id => memory.Store(id, vectors));
    }

    private static RememberedVector[] CreateVectors(int idLength) =>
    [
        .. Enumerable.Range(0, OldVectorCheck.VectorsPerShard)
            .Select(i => new RememberedVector($"{i}".PadLeft(idLength, 'x'), Hash: -i)),
    ];
}
