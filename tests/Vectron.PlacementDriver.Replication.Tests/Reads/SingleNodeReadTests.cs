using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Replication.Tests.Reads;

public sealed class SingleNodeReadTests
{
    [Fact]
    public async Task Read_OnASingleNode_SeesTheLastWriteWithoutWaiting()
    {
        using var folder = new TestFolder();
        await using var node = HostNode.CreateThree(folder.Path, options => options with { InitialMembers = [options.InitialMembers[0]] })[0];
        await node.StartAsync();
        await TestWait.UntilAsync(() => node.Host.Current.Identity is not null);
        var written = (await node.Host.ProposeAsync(new RemoveWorker(1), null, DateTime.MaxValue, CancellationToken.None)).Snapshot.AppliedIndex;

        // A new leader also writes entries in the background, such as the member list. A read rightly waits for those,
        // so repeat the read until the log has no unapplied entry.
        var read = await Eventually.ResultAsync(
            async () =>
            {
                var appliedBefore = node.Host.Status.AppliedIndex;
                var state = node.Host.ReadAsync(DateTime.MaxValue, CancellationToken.None);
                var hasWaited = !state.IsCompleted;
                return (State: await state, HasWaited: hasWaited, IsIdle: appliedBefore == node.Host.Status.LastIndex);
            },
            attempt => attempt.IsIdle);

        read.HasWaited.Should().BeFalse();
        read.State.AppliedIndex.Should().BeGreaterThanOrEqualTo(written).And.BePositive();
    }
}
