using System.Collections.Concurrent;
using System.Threading.Channels;
using Google.Protobuf;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Client.Workers;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Fakes;

namespace Vectron.PlacementDriver.Client.Tests.Workers;

public sealed class PlacementWorkerHurryTests
{
    private const string List = """[{"shard_info":{"shard_id":2}}]""";

    private readonly PauseClock time = new();
    private readonly ConcurrentQueue<long> timestamps = [];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Run_AfterANewList_HurriesForFifteenSeconds_EvenIfApplyKeepsFailing(bool fails)
    {
        var pauses = await RunAsync("write", List, count: 17, applyFails: fails);

        pauses.Should().Equal([.. Enumerable.Repeat(1L, 15), 5, 5]);
    }

    [Theory]
    [InlineData("write", "[]", 1)]
    [InlineData("search_only", List, 5)]
    public async Task Run_AfterAnotherLeader_HurriesUnlessSearchOnly(string capability, string list, long pause)
    {
        var pauses = await RunAsync(capability, list, count: 3, leaderChangesAt: 2);

        pauses.Should().Equal(5, 5, pause);
    }

    // Returns the differences between the timestamps of the worker's first heartbeats.
    private async Task<long[]> RunAsync(
        string capability, string list, int count, bool applyFails = false, int leaderChangesAt = int.MaxValue)
    {
        await using var node = await FakeDriverNode.StartAsync(request => Respond(request, list));
        await using var client = new PlacementDriverClient(PatientClient.CreateOptions(node.Address), time);
        using var cancellation = new CancellationTokenSource();
        var callbacks = new WorkerCallbacks
        {
            Describe = () => new RegisterWorkerRequest { Capabilities = { capability } },
            Report = () => CreateReport(leader: timestamps.Count < leaderChangesAt ? 1UL : 3UL),
            Apply = (_, _) => applyFails ? throw new IOException("the disk is full") : Task.CompletedTask,
        };
        var run = new PlacementWorker(client, callbacks).RunAsync(cancellation.Token);
        for (var i = 0; i < count; i++)
        {
            time.Advance(await time.WaitForPauseAsync());
        }

        await time.WaitForPauseAsync();
        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => run);
        return [.. timestamps.Zip(timestamps.Skip(1), (earlier, later) => later - earlier)];
    }

    private static HeartbeatRequest CreateReport(ulong leader) => new()
    {
        RunningShards = { 2 },
        ShardLeaderInfo = { new ShardLeaderInfo { ShardId = 2, LeaderId = leader } },
    };

    private IMessage Respond(IMessage request, string list)
    {
        if (request is not HeartbeatRequest heartbeat)
        {
            return new RegisterWorkerResponse { WorkerId = "7", Success = true };
        }

        timestamps.Enqueue(heartbeat.Timestamp);
        return new HeartbeatResponse { Ok = true, Message = list };
    }

    /// <summary>Shows the pauses between heartbeats. It starts at the real time, which gRPC's deadlines use.</summary>
    private sealed class PauseClock() : FakeTimeProvider(System.GetUtcNow())
    {
        private readonly Channel<TimeSpan> pauses = Channel.CreateUnbounded<TimeSpan>();

        public Task<TimeSpan> WaitForPauseAsync() => pauses.Reader.ReadAsync().AsTask().WaitAsync(Eventually.Limit);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            if (dueTime >= TimeSpan.FromSeconds(1) && dueTime <= TimeSpan.FromSeconds(5))
            {
                pauses.Writer.TryWrite(dueTime);
            }

            return timer;
        }
    }
}
