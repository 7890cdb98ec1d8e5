using Grpc.AspNetCore.Server.Model;
using Grpc.Core;
using Grpc.Health.V1;
using Grpc.Net.Client;
using Grpc.Reflection.V1;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.GrpcServing;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Tests.Diagnostics;
using Vectron.PlacementDriver.Server.Tests.Security;
using Vectron.PlacementDriver.Testing;
using HealthService = Grpc.Health.V1.Health;
using Message = Vectron.PlacementDriver.Server.Tests.Rpc.ScriptedService.Message;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>The clients of these tests send a timeout but have no timer, so they see what the server sends.</summary>
[Collection(NonParallelCollection.Name)]
public sealed class CallDeadlineTests : IAsyncLifetime
{
    private readonly InMemoryReplicationHost replication = new(TimeProvider.System);
    private readonly ScriptedService scripted = new();
    private readonly DeadlineRecorder recorder = new();
    private RunningServer server = null!;

    public async Task InitializeAsync() => server = await RunningServer.StartAsync(
        replication,
        TimeProvider.System,
        peers => peers.MapGrpcService<ScriptedService>(),
        options => options,
        services => services.AddSingleton<IServiceMethodProvider<ScriptedService>>(scripted).AddSingleton(recorder)
            .AddGrpc(grpc => grpc.Interceptors.Add<DeadlineRecorder>()));

    public async Task DisposeAsync() => await server.DisposeAsync();

    [Theory]
    [InlineData("1H")]
    [InlineData("100000000u")]
    [InlineData("2147483647H")]
    public async Task Timeout_OnEitherListener_IsHiddenFromTheLibrary(string timeout)
    {
        scripted.Handler = (_, _, context) =>
        {
            recorder.Record(context);
            return Task.CompletedTask;
        };
        using var clients = Connect(server.Grpc, timeout);
        using var peers = Connect(server.Raft, timeout);

        await new PlacementService.PlacementServiceClient(clients).ListWorkersAsync(new ListWorkersRequest());
        using var peerCall = StartScriptedCall(peers);
        await ReadStatusAsync(peerCall.ResponseStream);

        recorder.Deadlines.Should().HaveCount(2)
            .And.OnlyContain(seen => seen.OfLibrary == DateTime.MaxValue && seen.Own < DateTime.MaxValue);
    }

    [Fact]
    public async Task IdleStreams_EndAtTheirDeadline()
    {
        using var channel = Connect(server.Grpc, "100000000n");

        await AssertIdleStreamsExpireAsync(channel);
    }

    [Fact]
    public async Task IdleStreams_OverTls_EndAtTheirDeadline()
    {
        await using var authority = TestAuthority.Create();
        await using var secure = await SecureServer.StartAsync(
            authority, new InMemoryReplicationHost(TimeProvider.System), options => options);
        var handler = authority.CreateHttpHandler(authority.IssueCertificate("vectron://1/operator/anna"));
        using var channel = Connect(secure.Grpc, "100m", handler);

        await AssertIdleStreamsExpireAsync(channel);
    }

    [Fact]
    public async Task IncompleteRequest_EndsAtItsDeadline_AndIsCounted()
    {
        using var channel = Connect(server.Grpc, "50m");
        var text = Marshallers.StringMarshaller;
        var lookupAsStream = new Method<string, string>(
            MethodType.DuplexStreaming, PlacementService.Descriptor.FullName, "GetWorker", text, text);

        using var call = channel.CreateCallInvoker().AsyncDuplexStreamingCall(lookupAsStream, host: null, default);

        (await ReadStatusAsync(call.ResponseStream)).Should().Be(StatusCode.DeadlineExceeded);
        await AssertCountedOnceAsync("GetWorker", StatusCode.DeadlineExceeded);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Writer_PausedUntilTheDeadline_SendsItsWholeMessageAndThenTheStatus()
    {
        byte[] content = [1, 2, 3];
        scripted.Handler = (_, responses, context) => new DeadlineStreamWriter<Message>(responses, context)
            .WriteAsync(new Message(content, Pause: () => WaitForCancellation(context)));
        using var channel = Connect(server.Raft, "3S");

        using var call = StartScriptedCall(channel);

        (await call.ResponseStream.MoveNext()).Should().BeTrue();
        call.ResponseStream.Current.Bytes.ToArray().Should().Equal(content);
        (await ReadStatusAsync(call.ResponseStream)).Should().Be(StatusCode.DeadlineExceeded);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Caller_ThatHasStoppedReading_IsResetAfterItsDeadline()
    {
        var write = new TaskCompletionSource<Task>(TaskCreationOptions.RunContinuationsAsynchronously);
        scripted.Handler = (_, responses, context) =>
        {
            var largerThanWindow = new Message(new byte[1_000_000]);
            write.SetResult(new DeadlineStreamWriter<Message>(responses, context).WriteAsync(largerThanWindow));
            return write.Task.Unwrap();
        };
        using var channel = Connect(server.Raft, "3S");

        using var call = StartScriptedCall(channel);
        await Task.WhenAny(write.Task.Unwrap()).WaitAsync(Eventually.Limit);

        (await ReadStatusAsync(call.ResponseStream)).Should().Be(StatusCode.Cancelled);
    }

    [Fact]
    public async Task BlockedWrite_WhoseCancellationReachesKestrelFirst_IsResetAsCancelled()
    {
        var write = new TaskCompletionSource<Task>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var cancellation = new CancellationTokenSource();
        scripted.Handler = (_, responses, context) =>
        {
            var writer = new DeadlineStreamWriter<Message>(new SlowlyCancelledWriter(responses), context);
            write.SetResult(writer.WriteAsync(new Message(new byte[1_000_000]), cancellation.Token));
            return write.Task.Unwrap();
        };
        using var channel = Connect(server.Raft, "1H");
        using var call = StartScriptedCall(channel);
        var blockedWrite = await write.Task.WaitAsync(Eventually.Limit);
        await call.ResponseHeadersAsync;

        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => blockedWrite.WaitAsync(Eventually.Limit));
        (await ReadStatusAsync(call.ResponseStream)).Should().Be(StatusCode.Cancelled);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Write_ThatSucceedsLate_SendsTheStatusThatTheMetricsCount()
    {
        recorder.AfterHandler = WaitForCancellation;
        using var channel = Connect(server.Grpc, "3S");

        var response = await new PlacementService.PlacementServiceClient(channel)
            .RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = "a:1", RaftAddress = "a:2" });

        response.Success.Should().BeTrue();
        await AssertCountedOnceAsync("RegisterWorker", StatusCode.OK);
    }

    // HarmlessErrors matches messages, so this test fails if a new version of a library rewords them.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ErrorsOfACancelledCall_AreRecognizedAsHarmless(bool closesConnection)
    {
        var errors = new TaskCompletionSource<Exception?[]>(TaskCreationOptions.RunContinuationsAsynchronously);
        scripted.Handler = async (requests, responses, context) =>
        {
            var pendingRead = Record.ExceptionAsync(requests.MoveNext);
            await Task.WhenAny(responses.WriteAsync(new Message(new byte[1])));
            await Task.WhenAny(Task.Delay(Timeout.Infinite, context.CancellationToken));
            errors.SetResult(
            [
                await pendingRead,
                await Record.ExceptionAsync(requests.MoveNext),
                await Record.ExceptionAsync(() => responses.WriteAsync(new Message(new byte[1]))),
            ]);
        };
        Stream connection = null!;
        var handler = new SocketsHttpHandler
        {
            PlaintextStreamFilter = (context, _) => ValueTask.FromResult(connection = context.PlaintextStream),
        };
        using var channel = Connect(server.Raft, "1H", handler);
        using var call = StartScriptedCall(channel);
        await call.ResponseStream.MoveNext();

        IDisposable toClose = closesConnection ? connection : call;
        toClose.Dispose();

        (await errors.Task.WaitAsync(Eventually.Limit))
            .Should().OnlyContain(error => HarmlessErrors.IsCausedByCancellation(error));
    }

    private async Task AssertCountedOnceAsync(string method, StatusCode status)
    {
        using var http = new HttpClient();
        var metrics = await http.GetStringAsync(new Uri(server.Http, "/metrics"));
        metrics.Should().MatchRegex($"_count.*method=\"{method}\",status=\"{status}\"}} 1\\s");
    }

    private static async Task AssertIdleStreamsExpireAsync(GrpcChannel channel)
    {
        using var watch = new WatchService.WatchServiceClient(channel).Watch(new WatchRequest());
        using var health = new HealthService.HealthClient(channel).Watch(new HealthCheckRequest());
        using var reflection = new ServerReflection.ServerReflectionClient(channel).ServerReflectionInfo();

        (await ReadStatusAsync(watch.ResponseStream)).Should().Be(StatusCode.DeadlineExceeded);
        (await ReadStatusAsync(health.ResponseStream)).Should().Be(StatusCode.DeadlineExceeded);
        (await ReadStatusAsync(reflection.ResponseStream)).Should().Be(StatusCode.DeadlineExceeded);
    }

    private static void WaitForCancellation(ServerCallContext context) =>
        context.CancellationToken.WaitHandle.WaitOne(Eventually.Limit).Should().BeTrue();

    private static AsyncDuplexStreamingCall<Message, Message> StartScriptedCall(GrpcChannel channel) =>
        channel.CreateCallInvoker().AsyncDuplexStreamingCall(ScriptedService.Method, host: null, default);

    private static GrpcChannel Connect(Uri listener, string timeout, HttpMessageHandler? handler = null)
    {
        var http = new HttpClient(handler ?? new SocketsHttpHandler());
        http.DefaultRequestHeaders.Add("grpc-timeout", timeout);
        return GrpcChannel.ForAddress(listener, new GrpcChannelOptions { HttpClient = http, DisposeHttpClient = true });
    }

    private static async Task<StatusCode> ReadStatusAsync<T>(IAsyncStreamReader<T> responses)
    {
        try
        {
            await responses.ReadAllAsync().CountAsync().AsTask().WaitAsync(Eventually.Limit);
            return StatusCode.OK;
        }
        catch (RpcException failure)
        {
            return failure.StatusCode;
        }
    }

    // A token's callbacks run in reverse order. One that is registered during serialization runs after Kestrel's, and
    // can hold back the library's until the write has ended.
    private sealed class SlowlyCancelledWriter(IServerStreamWriter<Message> inner) : IServerStreamWriter<Message>
    {
        private Task write = Task.CompletedTask;

        public WriteOptions? WriteOptions { get; set; }

        public Task WriteAsync(Message message) => inner.WriteAsync(message);

        public Task WriteAsync(Message message, CancellationToken token) =>
            write = inner.WriteAsync(message with { Pause = () => token.Register(WaitForWrite) }, token);

        private void WaitForWrite() => Task.WaitAny([write], Eventually.Limit);
    }

    private sealed class DeadlineRecorder : Grpc.Core.Interceptors.Interceptor
    {
        public List<(DateTime OfLibrary, DateTime Own)> Deadlines { get; } = [];

        public Action<ServerCallContext>? AfterHandler { get; set; }

        public void Record(ServerCallContext context) => Deadlines.Add((context.Deadline, CallDeadline.Of(context)));

        public override async Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
            TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation)
        {
            Record(context);
            var response = await continuation(request, context);
            AfterHandler?.Invoke(context);
            return response;
        }
    }
}
