using Grpc.Core;
using Vectron.PlacementDriver.Planning.Restoring;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Rpc.Workers;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>Tests that a worker's credentials are valid only for the Raft address that they contain.</summary>
public sealed class WorkerBindingTests : IAsyncLifetime
{
    private readonly SecureServer server = new();

    public async Task InitializeAsync() => await server.InitializeAsync();

    public async Task DisposeAsync() => await server.DisposeAsync();

    [Theory]
    [InlineData("worker")]
    [InlineData("worker token")]
    public async Task Worker_WithItsOwnAddress_RegistersAndSendsHeartbeats(string caller)
    {
        var client = CreateClient(caller);

        var registration = await client.RegisterWorkerAsync(CreateRegisterRequest(SecureServer.WorkerRaftAddress));
        var heartbeat = await client.HeartbeatAsync(new HeartbeatRequest { WorkerId = registration.WorkerId });

        heartbeat.Ok.Should().BeTrue();
    }

    [Fact]
    public async Task Heartbeat_OfAnOldWorkerWhoseIdWasGivenAway_IsDeniedButShowsTheLostState()
    {
        server.Replication.Apply(WorkerRequests.ToCommand(CreateRegisterRequest("w2.test:9191")));
        var heartbeat = new HeartbeatRequest { WorkerId = "1", RunningShards = { 7 } };

        var call = () => CreateClient("worker").HeartbeatAsync(heartbeat).ResponseAsync;

        (await call.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().Be(StatusCode.PermissionDenied);
        LostState.Describe(server.Replication.Current).Should().NotBeNull();
        server.Replication.Current.Workers[1].State.Should().Be(StateMachine.Workers.WorkerState.Joining);
    }

    [Fact]
    public async Task RegisterWorker_WithAnotherRaftAddress_IsDenied()
    {
        var call = () => CreateClient("worker").RegisterWorkerAsync(CreateRegisterRequest("w2.test:9191")).ResponseAsync;

        (await call.Should().ThrowAsync<RpcException>()).Which.Status.Should().Be(new Status(
            StatusCode.PermissionDenied,
            "worker/w1.test:9191 may not act for raft_address 'w2.test:9191': a worker may act only for itself"));
        server.Replication.Current.Workers.Should().BeEmpty();
    }

    [Theory]
    [InlineData("w2.test:9090")]
    [InlineData("W2.test:9090")]
    public async Task RegisterWorker_WithAnotherWorkersGrpcAddress_IsDenied(string address)
    {
        var otherWorkerId = AddWorkerToState("w2.test:9090", "w2.test:9191");

        var call = () => CreateClient("worker").RegisterWorkerAsync(CreateRegisterRequest(SecureServer.WorkerRaftAddress, address)).ResponseAsync;

        (await call.Should().ThrowAsync<RpcException>()).Which.Status.Should().Be(new Status(
            StatusCode.PermissionDenied,
            $"worker/w1.test:9191 may not register grpc_address '{address}': it belongs to worker '{otherWorkerId}' at raft_address 'w2.test:9191'"));
        server.Replication.Current.Workers.Should().ContainSingle();
    }

    [Fact]
    public async Task RegisterWorker_WithAChangedGrpcAddress_IsAccepted()
    {
        var client = CreateClient("worker");
        var before = await client.RegisterWorkerAsync(CreateRegisterRequest(SecureServer.WorkerRaftAddress));

        var after = await client.RegisterWorkerAsync(CreateRegisterRequest(SecureServer.WorkerRaftAddress, "10.0.0.7:9090"));

        after.WorkerId.Should().Be(before.WorkerId);
        server.Replication.Current.Workers.Values.Should().ContainSingle().Which.GrpcAddress.Should().Be("10.0.0.7:9090");
    }

    [Fact]
    public async Task RegisterWorker_WithAGrpcAddressOnItsOwnHost_IsAcceptedEvenIfAnotherWorkerUsesIt()
    {
        AddWorkerToState("w1.test:9090", "w2.test:9191");

        (await CreateClient("worker").RegisterWorkerAsync(CreateRegisterRequest(SecureServer.WorkerRaftAddress))).Success.Should().BeTrue();
    }

    // Some addresses, such as a container's IP address, are not part of any credentials. Such an address may later be
    // reassigned to another worker.
    [Fact]
    public async Task RegisterWorker_WithAnotherWorkersIpAddress_IsAcceptedOnceThatWorkerIsDown()
    {
        var otherWorkerId = AddWorkerToState("10.0.0.7:9090", "w2.test:9191");
        var call = () => CreateClient("worker").RegisterWorkerAsync(CreateRegisterRequest(SecureServer.WorkerRaftAddress, "10.0.0.7:9090")).ResponseAsync;

        (await call.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().Be(StatusCode.PermissionDenied);
        var state = server.Replication.Current;
        server.Replication.Restore(state with
        {
            Workers = state.Workers.SetItems([KeyValuePair.Create(otherWorkerId, state.Workers[otherWorkerId] with { DownSinceUnixMs = state.ClockUnixMs })]),
        });
        (await call()).Success.Should().BeTrue();
    }

    [Fact]
    public async Task Heartbeat_WithAnotherWorkersId_IsDeniedAndChangesNothing()
    {
        var otherWorker = server.Replication.Apply(new StateMachine.Workers.Lifecycle.RegisterWorker(
            "w2.test:9090", "w2.test:9191", [], new(0, 0, 0), new("", "", ""), ""));
        var before = server.Replication.Current.Workers[otherWorker.Id];

        var call = () => CreateClient("worker").HeartbeatAsync(new HeartbeatRequest { WorkerId = $"{otherWorker.Id}" }).ResponseAsync;

        (await call.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().Be(StatusCode.PermissionDenied);
        server.Replication.Current.Workers[otherWorker.Id].Should().BeSameAs(before);
    }

    [Fact]
    public async Task Heartbeat_WithTheIdOfAnotherWorkerThatWasRemoved_IsDenied()
    {
        var otherWorker = server.Replication.Apply(new StateMachine.Workers.Lifecycle.RegisterWorker(
            "w2.test:9090", "w2.test:9191", [], new(0, 0, 0), new("", "", ""), ""));
        server.Replication.Apply(new StateMachine.Workers.Lifecycle.RemoveWorker(otherWorker.Id)).IsAccepted.Should()
            .BeTrue();

        var call = () => CreateClient("worker").HeartbeatAsync(new HeartbeatRequest { WorkerId = $"{otherWorker.Id}" }).ResponseAsync;

        (await call.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().Be(StatusCode.PermissionDenied);
    }

    [Fact]
    public async Task Reranker_MayRegisterOnlyItsOwnAddress()
    {
        var registration = await CreateClient("worker").RegisterRerankerAsync(new RegisterRerankerRequest { GrpcAddress = SecureServer.WorkerRaftAddress });
        var heartbeat = await CreateClient("worker").RerankerHeartbeatAsync(new RerankerHeartbeatRequest { RerankerId = registration.RerankerId });
        var registerOtherAddress = () => CreateClient("worker").RegisterRerankerAsync(new RegisterRerankerRequest { GrpcAddress = "r2.test:9090" }).ResponseAsync;

        heartbeat.Ok.Should().BeTrue();
        (await registerOtherAddress.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().Be(StatusCode.PermissionDenied);
    }

    [Fact]
    public async Task Heartbeat_WithAnUnknownId_ReturnsNotOkInsteadOfPermissionDenied()
    {
        var response = await CreateClient("worker").HeartbeatAsync(new HeartbeatRequest { WorkerId = "77" });

        response.Ok.Should().BeFalse();
    }

    private static RegisterWorkerRequest CreateRegisterRequest(string raftAddress, string grpcAddress = "w1.test:9090") =>
        new() { GrpcAddress = grpcAddress, RaftAddress = raftAddress };

    private ulong AddWorkerToState(string grpcAddress, string raftAddress) => server.Replication.Apply(
        new StateMachine.Workers.Lifecycle.RegisterWorker(
            grpcAddress, raftAddress, [], new(0, 0, 0), new("", "", ""), "")).Id;

    private PlacementService.PlacementServiceClient CreateClient(string caller) => new(server.GetChannel(caller, server.Server.Grpc));
}
