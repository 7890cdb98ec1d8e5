using System.Collections.Concurrent;
using System.Threading.Channels;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Client.Routes;
using Vectron.PlacementDriver.Client.Workers;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Fakes;

namespace Vectron.PlacementDriver.Client.Tests.Watching;

/// <summary>Tests what happens when a node refuses a watch that has worked, as after a change of tokens.</summary>
public sealed class RefusedWatchTests
{
    private const string Reason = "the token is not known";

    private static readonly RouteCacheOptions SoonStale =
        new() { ProgressInterval = TimeSpan.FromMilliseconds(1), MaxStaleness = TimeSpan.FromMilliseconds(2) };

    private readonly Channel<Func<WatchResponse>> steps = Channel.CreateUnbounded<Func<WatchResponse>>();
    private int heartbeatCount;

    [Theory]
    [InlineData(StatusCode.Unauthenticated)]
    [InlineData(StatusCode.PermissionDenied)]
    [InlineData(StatusCode.ResourceExhausted)]
    public async Task RouteCache_NamesTheRefusal_UntilTheWatchResumes(StatusCode status)
    {
        await using var node = await StartNodeAsync();
        await using var client = PatientClient.Create(node.Address);
        await using var cache = new RouteCache(client, SoonStale);

        SendPicture();
        Fail(status);

        var refusal = await Assert.ThrowsAsync<PlacementDriverException>(() => WaitForRevisionAsync(cache, 2));
        refusal.StatusCode.Should().Be(status);
        await Eventually.TrueAsync(() => FindStaleness(cache)?.InnerException == refusal);
        FindStaleness(cache)!.Message.Should().Contain(Reason).And.NotContain("no driver node");

        Fail(status);
        SendChange(2);

        await Eventually.TrueAsync(() => FindStaleness(cache) is { InnerException: null });
        var wait = WaitForRevisionAsync(cache, 3);
        SendChange(3);
        await wait;
    }

    [Fact]
    public async Task RouteCache_DuringAnOutage_NamesTheLastFailureAndKeepsWaiting()
    {
        await using var node = await StartNodeAsync();
        await using var client = PatientClient.Create(node.Address);
        await using var cache = new RouteCache(client, SoonStale);

        SendPicture();
        Fail(StatusCode.Unavailable);

        await Eventually.TrueAsync(() => FindStaleness(cache)?.InnerException is PlacementDriverException);
        FindStaleness(cache)!.Message.Should().ContainAll("no driver node is reachable", "Unavailable");
        var wait = WaitForRevisionAsync(cache, 2);
        SendChange(2);
        await wait;
    }

    [Fact]
    public async Task RouteCache_WhileItsFirstTableArrives_NeverCountsTheUptimeAsStaleness()
    {
        var clock = new ObservingClock();
        await using var node = await StartNodeAsync();
        await using var client = new PlacementDriverClient(PatientClient.CreateOptions(node.Address), clock);
        await using var cache = new RouteCache(client);
        var observed = new ConcurrentQueue<TimeSpan?>();
        clock.OnReading = () => observed.Enqueue(cache.Staleness);

        SendPicture();
        await cache.WaitUntilReadyAsync().WaitAsync(Eventually.Limit);

        observed.ToArray().Should().NotBeEmpty().And.NotContain(staleness => staleness >= ObservingClock.Uptime);
    }

    [Fact]
    public async Task RouteCache_RefusedByOneNode_ResumesAtTheNext()
    {
        var resumed = new TaskCompletionSource<WatchRequest>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var first = await StartNodeAsync();
        await using var second = await FakeDriverNode.StartAsync(AnswerWorkerAsync, (request, context) =>
        {
            resumed.TrySetResult((WatchRequest)request);
            return TakeStepAsync(context);
        });
        await using var client = PatientClient.Create(first.Address, second.Address);
        await using var cache = new RouteCache(client);

        SendPicture();
        Fail(StatusCode.Unauthenticated);

        (await resumed.Task.WaitAsync(Eventually.Limit)).AfterRevision.Should().Be(1);
    }

    [Fact]
    public async Task Watch_EndsWithTheRefusal()
    {
        await using var node = await StartNodeAsync();
        await using var client = PatientClient.Create(node.Address);
        SendPicture();
        Fail(StatusCode.Unauthenticated);

        var watch = () => client.WatchAsync(new WatchRequest()).ToListAsync().AsTask().WaitAsync(Eventually.Limit);

        await watch.Should().ThrowAsync<PlacementDriverException>().WithMessage($"Watch was refused by *{Reason}");
    }

    [Fact]
    public async Task Worker_AfterTheRefusal_StillSendsEarlyHeartbeats()
    {
        await using var node = await StartNodeAsync();
        await using var client = PatientClient.Create(node.Address);
        using var cancellation = new CancellationTokenSource();
        var callbacks = new WorkerCallbacks
        {
            Describe = () => new RegisterWorkerRequest(),
            Report = () => new HeartbeatRequest(),
            Apply = (_, _) => Task.CompletedTask,
        };
        var run = new PlacementWorker(client, callbacks, TimeSpan.FromHours(1)).RunAsync(cancellation.Token);

        SendPicture();
        Fail(StatusCode.Unauthenticated);
        SendChange(2);

        await Eventually.TrueAsync(() => Volatile.Read(ref heartbeatCount) == 2);
        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => run);
    }

    private static Task WaitForRevisionAsync(RouteCache cache, long revision) =>
        cache.WaitForRevisionAsync(revision).WaitAsync(Eventually.Limit);

    private static StaleRoutesException? FindStaleness(RouteCache cache) =>
        (StaleRoutesException?)Record.Exception(() => cache.Table);

    private void SendPicture() => steps.Writer.TryWrite(
        () => new() { Step = WatchStep.Picture, First = true, Last = true, Revision = 1, State = new() });

    private void SendChange(long revision) => steps.Writer.TryWrite(
        () => new() { Step = WatchStep.Changes, FromRevision = revision - 1, Revision = revision, State = new() });

    private void Fail(StatusCode status) =>
        steps.Writer.TryWrite(() => throw new RpcException(new Status(status, Reason)));

    private Task<FakeDriverNode> StartNodeAsync() =>
        FakeDriverNode.StartAsync(AnswerWorkerAsync, (_, context) => TakeStepAsync(context));

    private async Task<IMessage> TakeStepAsync(ServerCallContext context)
    {
        var step = await steps.Reader.ReadAsync(context.CancellationToken);
        return step();
    }

    private Task<IMessage> AnswerWorkerAsync(IMessage request, ServerCallContext context)
    {
        if (request is RegisterWorkerRequest)
        {
            return Task.FromResult<IMessage>(new RegisterWorkerResponse { WorkerId = "7", Success = true });
        }

        Interlocked.Increment(ref heartbeatCount);
        return Task.FromResult<IMessage>(new HeartbeatResponse { Ok = true, Message = "[]" });
    }

    /// <summary>A clock that runs an action at each reading, as another thread could at that moment.</summary>
    private sealed class ObservingClock : TimeProvider
    {
        public static readonly TimeSpan Uptime = TimeSpan.FromDays(1);

        private readonly AsyncLocal<bool> isObserving = new();

        public Action? OnReading { get; set; }

        public override long GetTimestamp()
        {
            if (!isObserving.Value)
            {
                isObserving.Value = true;
                OnReading?.Invoke();
                isObserving.Value = false;
            }

            return base.GetTimestamp() + ((long)Uptime.TotalSeconds * TimestampFrequency);
        }
    }
}
