using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Tests.Workers;

public sealed class ShardKeyedTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(1_000)]
    public void Find_PresentOrMissingId_ReadsTheLikelyItemAndAtMostTenMore(int itemCount)
    {
        var readCount = 0;
        ReadCountingItem[] itemsWithOddIds = [.. Enumerable.Range(0, itemCount).Select(i => new ReadCountingItem((2 * (ulong)i) + 1, () => readCount++))];

        for (var id = 0UL; id <= 2 * (ulong)itemCount; id++)
        {
            readCount = 0;
            (IShardKeyed.Find<ReadCountingItem>(itemsWithOddIds, id)?.Id).Should().Be(id % 2 == 1 ? id : null);
            readCount.Should().BeLessThanOrEqualTo(1 + 10);
        }
    }

    private readonly record struct ReadCountingItem(ulong Id, Action OnRead) : IShardKeyed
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
