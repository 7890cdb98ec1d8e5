using System.Globalization;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Defences.Shedding;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

public sealed class RpcInterceptorTests : ServiceFixture
{
    [Fact]
    public async Task SlowCall_ThatFails_CountsTowardsOverload()
    {
        var slowCalls = Server.Services.GetRequiredService<SlowCallCounter>();
        Replication.Pause();
        using var call = Client.GetWorkerAsync(new GetWorkerRequest { Collection = "missing" });

        await Eventually.TrueAsync(() => Replication.PendingReadCount > 0);
        Time.Advance(TimeSpan.FromSeconds(2));
        Replication.Resume();

        await FluentActions.Awaiting(() => call.ResponseAsync).Should().ThrowAsync<RpcException>();
        slowCalls.Count.Should().Be(1);
    }

    [Fact]
    public async Task Trailers_OfAResponse_CarryIndexAndRole()
    {
        var write = Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = "a:1", RaftAddress = "a:2" });
        await write;
        Replication.UpdateStatus(status => status with { Role = RaftRole.Follower });
        var read = Client.ListWorkersAsync(new ListWorkersRequest());
        await read;

        var index = Replication.Current.AppliedIndex.ToString(CultureInfo.InvariantCulture);
        write.GetTrailers().GetValue("vectron-applied-index").Should().Be(index);
        write.GetTrailers().GetValue("vectron-role").Should().Be("leader");
        read.GetTrailers().GetValue("vectron-applied-index").Should().Be(index);
        read.GetTrailers().GetValue("vectron-role").Should().Be("follower");
    }

    [Fact]
    public async Task Trailers_OfAnError_CarryIndexAndRole()
    {
        var failure = await FluentActions
            .Awaiting(() => Client.DeleteCollectionAsync(new DeleteCollectionRequest { Name = "x" }).ResponseAsync)
            .Should().ThrowAsync<RpcException>();

        failure.Which.Trailers.GetValue("vectron-role").Should().Be("leader");
        failure.Which.Trailers.GetValue("vectron-applied-index")
            .Should().Be(Replication.Current.AppliedIndex.ToString(CultureInfo.InvariantCulture));
    }

    [Theory]
    [InlineData(ReplicationFailure.Unavailable, StatusCode.Unavailable, null)]
    [InlineData(ReplicationFailure.OutcomeUnknown, StatusCode.Unavailable, "unknown")]
    [InlineData(ReplicationFailure.Overloaded, StatusCode.ResourceExhausted, null)]
    public async Task ReplicationFailure_IsMappedToItsStatusCode(ReplicationFailure kind, StatusCode expected, string? expectedOutcome)
    {
        Replication.FailWith(new ReplicationException(kind, "the failure reason"));

        var failure = await FluentActions
            .Awaiting(() => Client.DeleteCollectionAsync(new DeleteCollectionRequest { Name = "x" }).ResponseAsync)
            .Should().ThrowAsync<RpcException>();

        failure.Which.StatusCode.Should().Be(expected);
        failure.Which.Status.Detail.Should().Be("the failure reason");
        failure.Which.Trailers.GetValue("vectron-outcome").Should().Be(expectedOutcome);
        Server.Services.GetRequiredService<LimitRefusalTracker>().Describe().Select(refusal => $"{refusal.Limit}")
            .Should().Equal(kind == ReplicationFailure.Overloaded ? ["Queue"] : []);
    }

    [Fact]
    public async Task Write_FollowedByAnUnexpectedError_ReportsAnUnknownOutcome()
    {
        Replication.Applied += (_, _) => throw new InvalidOperationException("broken on purpose");

        var failure = await FluentActions
            .Awaiting(() => Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = "a:1", RaftAddress = "a:2" }).ResponseAsync)
            .Should().ThrowAsync<RpcException>();

        Replication.Current.Workers.Should().ContainSingle();
        failure.Which.StatusCode.Should().Be(StatusCode.Internal);
        failure.Which.Trailers.GetValue("vectron-outcome").Should().Be("unknown");
    }

    [Fact]
    public async Task LocalRead_IsServedWithoutTheLeader()
    {
        Replication.FailWith(new ReplicationException(ReplicationFailure.Unavailable, "no leader"));

        await Client.ListCollectionsAsync(new ListCollectionsRequest(), new Metadata { { "consistency", "local" } });

        (await GetFailureStatusAsync(Client.ListCollectionsAsync(new ListCollectionsRequest()))).StatusCode
            .Should().Be(StatusCode.Unavailable);
        (await GetFailureStatusAsync(Client.ListCollectionsAsync(
            new ListCollectionsRequest(), new Metadata { { "consistency", "linearizable" } }))).StatusCode
            .Should().Be(StatusCode.Unavailable);
    }

    [Fact]
    public async Task LocalRead_OnANodeThatMustNotServe_IsRefusedWithTheReason()
    {
        Replication.UpdateStatus(status => status with { Role = RaftRole.Stopped, WaitingFor = "its state differs" });

        var failure = await GetFailureStatusAsync(Client.ListCollectionsAsync(new ListCollectionsRequest(), new Metadata { { "consistency", "local" } }));

        failure.StatusCode.Should().Be(StatusCode.Unavailable);
        failure.Detail.Should().Be("its state differs");
    }

    [Theory]
    [InlineData("")]
    [InlineData("Local")]
    [InlineData("eventual")]
    public async Task ConsistencyHeader_WithAnUnknownValue_FailsWithInvalidArgument(string value)
    {
        var headers = new Metadata { { "consistency", value } };

        var read = await GetFailureStatusAsync(Client.ListWorkersAsync(new ListWorkersRequest(), headers));
        var write = await GetFailureStatusAsync(Client.DeleteCollectionAsync(new DeleteCollectionRequest { Name = "x" }, headers));

        (read.StatusCode, write.StatusCode).Should().Be((StatusCode.InvalidArgument, StatusCode.InvalidArgument));
        read.Detail.Should().Contain("must be local or linearizable");
    }

    [Fact]
    public async Task IdempotencyKey_ReusedForTheSameRequest_ReturnsTheFirstOutcome()
    {
        await AddWorkersAsync(1);
        var request = new CreateCollectionRequest { Name = "docs", Dimension = 4 };
        var headers = new Metadata { { "idempotency-key", "key-1" } };
        await Client.CreateCollectionAsync(request, headers);

        (await Client.CreateCollectionAsync(request, headers)).Success.Should().BeTrue();

        Replication.LastIdempotencyKey!.Value.Should().Be("key-1");
        Replication.LastIdempotencyKey.RequestDigest.Should().MatchRegex("^[0-9a-f]{64}$");
    }

    [Fact]
    public async Task IdempotencyKey_ReusedForADifferentRequest_FailsWithInvalidArgument()
    {
        await AddWorkersAsync(1);
        var headers = new Metadata { { "idempotency-key", "key-1" } };
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 }, headers);

        var differentArgumentsFailure = await GetFailureStatusAsync(Client.CreateCollectionAsync(
            new CreateCollectionRequest { Name = "docs", Dimension = 5 }, headers));
        var differentMethodFailure = await GetFailureStatusAsync(Client.DeleteCollectionAsync(
            new DeleteCollectionRequest { Name = "docs" }, headers));

        (differentArgumentsFailure.StatusCode, differentMethodFailure.StatusCode).Should().Be((StatusCode.InvalidArgument, StatusCode.InvalidArgument));
        Replication.Current.Collections.Should().ContainKey("docs");
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    [InlineData(128, true)]
    [InlineData(129, false)]
    public async Task IdempotencyKey_IsAcceptedOnlyWithinItsLengthLimits(int length, bool isAccepted)
    {
        await AddWorkersAsync(1);
        var call = Client.CreateCollectionAsync(
            new CreateCollectionRequest { Name = "docs", Dimension = 4 },
            new Metadata { { "idempotency-key", new string('~', length) } });

        if (isAccepted)
        {
            await call;
        }
        else
        {
            var status = await GetFailureStatusAsync(call);
            status.StatusCode.Should().Be(StatusCode.InvalidArgument);
            status.Detail.Should().Contain("idempotency-key");
        }
    }

    [Fact]
    public async Task Call_WithoutADeadline_EndsAtTheDefaultDeadline()
    {
        Replication.Pause();
        var call = Client.ListCollectionsAsync(new ListCollectionsRequest());
        await Eventually.TrueAsync(() => Replication.PendingReadCount == 1);

        Time.Advance(TimeSpan.FromSeconds(30));

        var status = await GetFailureStatusAsync(call);
        status.StatusCode.Should().Be(StatusCode.DeadlineExceeded);
        status.Detail.Should().Contain("30 s");
    }

    [Fact]
    public async Task Call_WithADeadline_EndsAtThatDeadline()
    {
        Replication.Pause();

        var status = await GetFailureStatusAsync(Client.ListCollectionsAsync(
            new ListCollectionsRequest(), deadline: TimeProvider.System.GetUtcNow().AddMilliseconds(200).UtcDateTime));

        status.StatusCode.Should().Be(StatusCode.DeadlineExceeded);
        await Eventually.TrueAsync(() => Replication.PendingReadCount == 0);
    }

    // In the grpc-timeout header, "n" means nanoseconds and "m" means milliseconds.
    [Theory]
    [InlineData("1n")]
    [InlineData("99n")]
    [InlineData("0m")]
    public async Task Call_WithAnExpiredDeadline_FailsImmediately(string timeout)
    {
        Replication.Pause();

        using var response = await RawCall.SendAsync(Server.Grpc, "ListCollections", RawCall.CreateFrame([]), ("grpc-timeout", timeout));

        var status = RawCall.GetStatus(response);
        status.StatusCode.Should().Be(StatusCode.DeadlineExceeded);
        status.Detail.Should().Contain("nothing was done");
        Replication.PendingReadCount.Should().Be(0);
    }

    [Fact]
    public async Task Request_LargerThanTheSizeLimit_IsRefusedAndTheServerKeepsServing()
    {
        var status = await GetFailureStatusAsync(Client.GetWorkerAsync(
            new GetWorkerRequest { Collection = "docs", VectorId = new string('v', 5 * 1024 * 1024) }));

        status.StatusCode.Should().Be(StatusCode.ResourceExhausted);
        await Client.ListCollectionsAsync(new ListCollectionsRequest());
    }
}
