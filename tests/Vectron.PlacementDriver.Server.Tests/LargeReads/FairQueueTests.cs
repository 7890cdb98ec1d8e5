using Vectron.PlacementDriver.Server.Defences.LargeReads;

namespace Vectron.PlacementDriver.Server.Tests.LargeReads;

public sealed class FairQueueTests
{
    private readonly FairQueue<string> queue = new();

    [Fact]
    public void OneFlow_ServesItsOldestAndItsNewestItemInTurn()
    {
        foreach (var item in (string[])["1", "2", "3", "4", "5"])
        {
            queue.Enqueue(item, "address");
        }

        Dequeue(5).Should().Equal("1", "5", "2", "4", "3");
        queue.IsEmpty.Should().BeTrue();
    }

    [Fact]
    public void AnAddressWithManyConnections_GetsNoMoreTurnsThanAnother()
    {
        for (var i = 0; i < 100; i++)
        {
            queue.Enqueue($"flood {i}", "flooding address", $"connection {i}");
            queue.Enqueue($"other {i}", "other address", "its connection");
        }

        Dequeue(20).Count(item => item.StartsWith("other", StringComparison.Ordinal)).Should().Be(10);
    }

    [Fact]
    public void AnOldItem_IsServedEvenIfNewFlowsKeepArriving()
    {
        queue.Enqueue("oldest", "first");
        queue.Enqueue("old", "second");
        var served = new List<string>();
        for (var i = 0; i < 3; i++)
        {
            queue.Enqueue($"new {i}", $"address {i}");
            served.Add(queue.Dequeue());
        }

        served.Should().Equal("oldest", "new 1", "old");
    }

    private string[] Dequeue(int count) => [.. Enumerable.Range(0, count).Select(_ => queue.Dequeue())];
}
