using Vectron.PlacementDriver.Replication.Tests.Storage;
using Vectron.PlacementDriver.Replication.Wal;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Replication.Tests.Wal;

public sealed class LogApplierTests
{
    [Fact]
    public async Task SlowEntry_HoldsUpNeitherTheCommittingThreadNorTheReadsOfEarlierEntries()
    {
        await using var opened = await LogFixture.OpenAsync();
        using var mayFinish = new ManualResetEventSlim();
        opened.State.OnApplied = applied => _ = applied.Index == 1 || mayFinish.Wait(Eventually.Limit);
        var entry = new LogEntry("key=value"u8.ToArray()) { Term = 1 };
        var applier = new LogApplier(opened.StateMachine, index => index <= 2 ? entry : null, _ => { });
        var firstApplied = applier.WaitAsync(1, CancellationToken.None).AsTask();

        await Task.Run(() => applier.Signal(mustReturnSoon: true));
        await firstApplied.WaitAsync(Eventually.Limit);
        var indexMeanwhile = applier.AppliedIndex;
        mayFinish.Set();

        await applier.WaitAsync(2, CancellationToken.None).AsTask().WaitAsync(Eventually.Limit);
        indexMeanwhile.Should().Be(1);
    }
}
