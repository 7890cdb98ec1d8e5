using System.Collections.Concurrent;
using Grpc.Core;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Fakes;

namespace Vectron.PlacementDriver.Client.Tests;

public sealed class PlacementDriverClientTests
{
    private static readonly CreateCollectionRequest CreateRequest = new() { Name = "docs", Dimension = 4 };

    [Fact]
    public async Task Call_FirstNodeDown_NextNodeAnswers()
    {
        await using var node = await FakeDriverNode.StartAsync(
            _ => new ListCollectionsResponse { Collections = { "docs" } });
        await using var client = PatientClient.Create(FakeDriverNode.GetUnusedAddress(), node.Address);

        var result = await client.ListCollectionsAsync(new ListCollectionsRequest());

        result.Value.Collections.Should().Equal("docs");
        result.Node.Should().Be(node.Address);
        result.Attempts.Should().Be(2);
    }

    [Theory]
    [InlineData(StatusCode.Unavailable)]
    [InlineData(StatusCode.Internal)]
    public async Task Call_NodeUnavailable_SwitchesToNextNodeAndKeepsUsingIt(StatusCode status)
    {
        await using var failingNode = await FakeDriverNode.StartFailingAsync(status);
        await using var healthyNode = await FakeDriverNode.StartAsync(_ => new ListCollectionsResponse());
        await using var client = PatientClient.Create(failingNode.Address, healthyNode.Address);

        var first = await client.ListCollectionsAsync(new ListCollectionsRequest());
        var second = await client.ListCollectionsAsync(new ListCollectionsRequest());

        first.Attempts.Should().Be(2);
        second.Attempts.Should().Be(1);
        second.Node.Should().Be(healthyNode.Address);
    }

    [Fact]
    public async Task Write_NodeFails_IsRetriedWithTheSameIdempotencyKey()
    {
        var keys = new ConcurrentQueue<string?>();
        FakeDriverNode.Handler succeedOnRetry = (_, context) =>
        {
            keys.Enqueue(context.RequestHeaders.GetValue("idempotency-key"));
            return keys.Count > 1
                ? Task.FromResult<Google.Protobuf.IMessage>(new CreateCollectionResponse { Success = true })
                : throw new RpcException(new Status(StatusCode.Unavailable, "leader lost"));
        };
        await using var node = await FakeDriverNode.StartAsync(succeedOnRetry);
        await using var client = PatientClient.Create(node.Address);

        await client.CreateCollectionAsync(CreateRequest);
        await client.CreateCollectionAsync(CreateRequest);

        keys.Should().HaveCount(3).And.NotContainNulls();
        keys.Distinct().Should().HaveCount(2, "each call has its own key, and a retry reuses that key");
    }

    [Fact]
    public async Task WriteWithoutIdempotencyKey_NodeFails_IsNotRetriedAndReportsUnknownOutcome()
    {
        await using var failingNode = await FakeDriverNode.StartFailingAsync(StatusCode.Unavailable);
        await using var healthyNode = await FakeDriverNode.StartAsync(_ => new CreateCollectionResponse { Success = true });
        await using var client = PatientClient.Create(failingNode.Address, healthyNode.Address);

        var call = () => client.CreateCollectionAsync(CreateRequest, new PlacementCallOptions { IdempotencyKey = "" });

        var failure = (await call.Should().ThrowAsync<PlacementDriverException>()).Which;
        failure.Attempts.Should().Be(1);
        failure.MayHaveHappened.Should().BeTrue();
        failure.Node.Should().Be(failingNode.Address);
    }

    [Fact]
    public async Task WriteWithoutIdempotencyKey_ConnectionRefused_IsRetriedOnNextNode()
    {
        await using var healthyNode = await FakeDriverNode.StartAsync(_ => new CreateCollectionResponse { Success = true });
        await using var client = PatientClient.Create(FakeDriverNode.GetUnusedAddress(), healthyNode.Address);

        var result = await client.CreateCollectionAsync(CreateRequest, new PlacementCallOptions { IdempotencyKey = "" });

        result.Value.Success.Should().BeTrue();
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 1)]
    public async Task WriteWithoutIdempotencyKey_NodeUnavailable_IsRetriedOnlyIfNothingWasWritten(bool isOutcomeUnknown, int expectedAttempts)
    {
        var callCount = 0;
        await using var node = await FakeDriverNode.StartAsync((_, context) =>
        {
            callCount++;
            context.ResponseTrailers.Add("vectron-role", "follower");
            if (isOutcomeUnknown)
            {
                context.ResponseTrailers.Add("vectron-outcome", "unknown");
            }

            return callCount > 1
                ? Task.FromResult<Google.Protobuf.IMessage>(new CreateCollectionResponse { Success = true })
                : throw new RpcException(new Status(StatusCode.Unavailable, "no leader"));
        });
        await using var client = PatientClient.Create(node.Address);

        var call = () => client.CreateCollectionAsync(CreateRequest, new PlacementCallOptions { IdempotencyKey = "" });

        if (isOutcomeUnknown)
        {
            (await call.Should().ThrowAsync<PlacementDriverException>()).Which.MayHaveHappened.Should().BeTrue();
        }
        else
        {
            await call.Should().NotThrowAsync();
        }

        callCount.Should().Be(expectedAttempts);
    }

    [Fact]
    public async Task Write_WithCallerSuppliedIdempotencyKey_SendsThatKey()
    {
        string? key = null;
        await using var node = await FakeDriverNode.StartAsync((_, context) =>
        {
            key = context.RequestHeaders.GetValue("idempotency-key");
            return Task.FromResult<Google.Protobuf.IMessage>(new DeleteCollectionResponse { Success = true });
        });
        await using var client = PatientClient.Create(node.Address);

        await client.DeleteCollectionAsync(
            new DeleteCollectionRequest { Name = "docs" }, new PlacementCallOptions { IdempotencyKey = "mine" });

        key.Should().Be("mine");
    }

    [Fact]
    public async Task Heartbeat_NodeFails_IsRetriedWithoutIdempotencyKey()
    {
        var idempotencyKeys = new ConcurrentQueue<string?>();
        await using var node = await FakeDriverNode.StartAsync((_, context) =>
        {
            idempotencyKeys.Enqueue(context.RequestHeaders.GetValue("idempotency-key"));
            return idempotencyKeys.Count > 1
                ? Task.FromResult<Google.Protobuf.IMessage>(new HeartbeatResponse { Ok = true, Message = "[]" })
                : throw new RpcException(new Status(StatusCode.Unavailable, "electing"));
        });
        await using var client = PatientClient.Create(node.Address);

        var result = await client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1" });

        result.Attempts.Should().Be(2);
        idempotencyKeys.Should().AllSatisfy(header => header.Should().BeNull());
    }

    [Fact]
    public async Task Call_Refused_ThrowsWithTheReasonAndDoesNotRetry()
    {
        await using var node = await FakeDriverNode.StartFailingAsync(StatusCode.NotFound, "collection 'x' not found");
        await using var client = PatientClient.Create(node.Address, FakeDriverNode.GetUnusedAddress());

        var call = () => client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = "x" });

        var failure = (await call.Should().ThrowAsync<PlacementDriverException>()).Which;
        failure.StatusCode.Should().Be(StatusCode.NotFound);
        failure.Detail.Should().Be("collection 'x' not found");
        failure.Message.Should().Contain("GetCollectionStatus").And.Contain(node.Address);
        failure.Attempts.Should().Be(1);
        failure.MayHaveHappened.Should().BeFalse();
    }

    [Fact]
    public async Task Call_NodeHangs_NextNodeAnswers()
    {
        await using var hangingNode = await FakeDriverNode.StartAsync(HangAsync);
        await using var healthyNode = await FakeDriverNode.StartAsync(_ => new ListCollectionsResponse());
        var options = PatientClient.CreateOptions(hangingNode.Address, healthyNode.Address);
        await using var client = new PlacementDriverClient(
            options with { AttemptTimeout = TimeSpan.FromMilliseconds(200) });

        var result = await client.ListCollectionsAsync(new ListCollectionsRequest());

        result.Node.Should().Be(healthyNode.Address);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Call_NoNodeAvailableBeforeTimeout_ThrowsWithLastStatus()
    {
        await using var node = await FakeDriverNode.StartFailingAsync(StatusCode.Unavailable, "no leader");
        await using var client = PatientClient.Create(node.Address);

        var call = () => client.ListWorkersAsync(
            new ListWorkersRequest(), new PlacementCallOptions { Timeout = TimeSpan.FromSeconds(2) });

        var failure = (await call.Should().ThrowAsync<PlacementDriverException>()).Which;
        failure.StatusCode.Should().Be(StatusCode.Unavailable);
        failure.Detail.Should().Be("no leader");
        failure.Attempts.Should().BeGreaterThan(1);
    }

    [Fact]
    public async Task Call_TheOnlyNodeHangs_ThrowsDeadlineExceeded()
    {
        var requestArrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var node = await FakeDriverNode.StartAsync((request, context) =>
        {
            requestArrived.TrySetResult();
            return HangAsync(request, context);
        });
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using var client = new PlacementDriverClient(PatientClient.CreateOptions(node.Address), time);
        var timeout = Eventually.Limit / 2;

        var call = client.CreateCollectionAsync(CreateRequest, new PlacementCallOptions { Timeout = timeout });
        await requestArrived.Task.WaitAsync(Eventually.Limit);
        time.Advance(timeout);

        var failure = await Assert.ThrowsAsync<PlacementDriverException>(() => call.WaitAsync(Eventually.Limit));
        failure.StatusCode.Should().Be(StatusCode.DeadlineExceeded);
        failure.MayHaveHappened.Should().BeTrue();
    }

    [Fact]
    public async Task Call_CallerCancels_ThrowsOperationCanceled()
    {
        var requestArrived = new TaskCompletionSource();
        await using var node = await FakeDriverNode.StartAsync(async (request, context) =>
        {
            requestArrived.SetResult();
            return await HangAsync(request, context);
        });
        await using var client = PatientClient.Create(node.Address);
        using var cancellation = new CancellationTokenSource();

        var call = client.ListWorkersAsync(new ListWorkersRequest(), cancellationToken: cancellation.Token);
        await requestArrived.Task;
        await cancellation.CancelAsync();

        await FluentActions.Awaiting(() => call).Should().ThrowAsync<OperationCanceledException>();
    }

    [Fact]
    public async Task Read_LocalConsistency_SendsHeaderAndReturnsTrailers()
    {
        string? consistency = null;
        await using var node = await FakeDriverNode.StartAsync((_, context) =>
        {
            consistency = context.RequestHeaders.GetValue("consistency");
            context.ResponseTrailers.Add("vectron-applied-index", "42");
            context.ResponseTrailers.Add("vectron-role", "follower");
            return Task.FromResult<Google.Protobuf.IMessage>(new ListCollectionsResponse());
        });
        await using var client = PatientClient.Create(node.Address);

        var result = await client.ListCollectionsAsync(
            new ListCollectionsRequest(), new PlacementCallOptions { Consistency = Consistency.Local });

        consistency.Should().Be("local");
        result.AppliedIndex.Should().Be(42);
        result.Role.Should().Be("follower");
    }

    private static async Task<Google.Protobuf.IMessage> HangAsync(Google.Protobuf.IMessage _, ServerCallContext context)
    {
        await Task.Delay(Timeout.InfiniteTimeSpan, context.CancellationToken);
        throw new InvalidOperationException("an infinite delay cannot complete");
    }

    [Fact]
    public async Task Call_WithItsOwnLongerAttemptTimeout_WaitsForASlowNodeWithoutRetrying()
    {
        await using var node = await FakeDriverNode.StartAsync(async (_, context) =>
        {
            await Task.Delay(TimeSpan.FromSeconds(1), context.CancellationToken);
            return new ListCollectionsResponse();
        });
        await using var client = new PlacementDriverClient(
            PatientClient.CreateOptions(node.Address) with { AttemptTimeout = TimeSpan.FromMilliseconds(100) });

        var result = await client.ListCollectionsAsync(
            new ListCollectionsRequest(), new PlacementCallOptions { AttemptTimeout = TimeSpan.FromSeconds(30), Timeout = TimeSpan.FromSeconds(30) });

        result.Attempts.Should().Be(1);
    }
}
