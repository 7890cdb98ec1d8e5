using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Tests.Workers;

public sealed class OfShardTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(1_000)]
    public void Find_PresentAndMissingIds_ReadsFewElements(int count)
    {
        var reads = 0;
        Counted[] oddIds = [.. Enumerable.Range(0, count).Select(i => new Counted((2 * (ulong)i) + 1, () => reads++))];

        for (var id = 0UL; id <= 2 * (ulong)count; id++)
        {
            reads = 0;
            (IOfShard.Find<Counted>(oddIds, id)?.Id).Should().Be(id % 2 == 1 ? id : null);
            reads.Should().BeLessThanOrEqualTo(10);
        }
    }

    private readonly record struct Counted(ulong Id, Action OnRead) : IOfShard
    {
        public ulong ShardId
        {
            get
            {
                OnRead();
                return Id;
            }
        }
    }
}
