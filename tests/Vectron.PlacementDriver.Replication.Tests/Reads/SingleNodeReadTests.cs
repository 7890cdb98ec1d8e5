using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Reads;

public sealed class SingleNodeReadTests
{
    [Fact]
    public async Task Read_OnASingleNode_SeesTheLastWriteWithoutWaiting()
    {
        using var folder = new TestFolder();
        await using var node = HostNode.CreateThree(folder.Path, options => options with { InitialMembers = [options.InitialMembers[0]] })[0];
        await node.StartAsync();
        await TestWait.UntilAsync(() => node.Host.Role == RaftRole.Leader);
        var written = (await node.Host.ProposeAsync(new RemoveWorker(1), null, DateTime.MaxValue, CancellationToken.None)).Snapshot.AppliedIndex;

        // The proposer hears of its outcome a moment before the log counts the entry as applied.
        await TestWait.UntilAsync(() => node.Host.Status.AppliedIndex >= written);
        var read = node.Host.ReadAsync(DateTime.MaxValue, CancellationToken.None).AsTask();

        read.IsCompleted.Should().BeTrue();
        (await read).AppliedIndex.Should().BeGreaterThanOrEqualTo(written).And.BePositive();
    }
}
