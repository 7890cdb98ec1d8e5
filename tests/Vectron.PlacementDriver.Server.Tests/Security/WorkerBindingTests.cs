using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>A worker's credentials are valid only for the Raft address that they name.</summary>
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
        var worker = Client(caller);

        var registered = await worker.RegisterWorkerAsync(Registration(SecureServer.WorkerAddress));
        var heartbeat = await worker.HeartbeatAsync(new HeartbeatRequest { WorkerId = registered.WorkerId });

        heartbeat.Ok.Should().BeTrue();
    }

    [Fact]
    public async Task RegisterWorker_OfAnotherAddress_IsDenied()
    {
        var call = () => Client("worker").RegisterWorkerAsync(Registration("w2.test:9191")).ResponseAsync;

        (await call.Should().ThrowAsync<RpcException>()).Which.Status.Should().Be(new Status(
            StatusCode.PermissionDenied,
            "worker/w1.test:9191 may not act for raft_address 'w2.test:9191': only for itself"));
        server.Replication.Current.Workers.Should().BeEmpty();
    }

    [Theory]
    [InlineData("w2.test:9090")]
    [InlineData("W2.test:9090")]
    public async Task RegisterWorker_UnderAnotherWorkersGrpcAddress_IsDenied(string address)
    {
        var other = Register("w2.test:9090", "w2.test:9191");

        var call = () => Client("worker").RegisterWorkerAsync(Registration(SecureServer.WorkerAddress, address)).ResponseAsync;

        (await call.Should().ThrowAsync<RpcException>()).Which.Status.Should().Be(new Status(
            StatusCode.PermissionDenied,
            $"worker/w1.test:9191 may not register grpc_address '{address}': it belongs to worker '{other}' at raft_address 'w2.test:9191'"));
        server.Replication.Current.Workers.Should().ContainSingle();
    }

    [Fact]
    public async Task RegisterWorker_WithAChangedGrpcAddress_IsAccepted()
    {
        var worker = Client("worker");
        var before = await worker.RegisterWorkerAsync(Registration(SecureServer.WorkerAddress));

        var after = await worker.RegisterWorkerAsync(Registration(SecureServer.WorkerAddress, "10.0.0.7:9090"));

        after.WorkerId.Should().Be(before.WorkerId);
        server.Replication.Current.Workers.Values.Should().ContainSingle().Which.GrpcAddress.Should().Be("10.0.0.7:9090");
    }

    [Fact]
    public async Task RegisterWorker_WithAGrpcAddressOnItsOwnHost_IsAcceptedEvenIfAnotherWorkerUsesIt()
    {
        Register("w1.test:9090", "w2.test:9191");

        (await Client("worker").RegisterWorkerAsync(Registration(SecureServer.WorkerAddress))).Success.Should().BeTrue();
    }

    // An address that no credential names, such as a container's IP address, may later be reassigned to another worker.
    [Fact]
    public async Task RegisterWorker_WithAnotherWorkersIpAddress_IsAcceptedOnceThatWorkerIsDown()
    {
        var other = Register("10.0.0.7:9090", "w2.test:9191");
        var call = () => Client("worker").RegisterWorkerAsync(Registration(SecureServer.WorkerAddress, "10.0.0.7:9090")).ResponseAsync;

        (await call.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().Be(StatusCode.PermissionDenied);
        var now = server.Replication.Current;
        server.Replication.Restore(now with
        {
            Workers = now.Workers.SetItems([KeyValuePair.Create(other, now.Workers[other] with { DownSinceUnixMs = now.ClockUnixMs })]),
        });
        (await call()).Success.Should().BeTrue();
    }

    [Fact]
    public async Task Heartbeat_OfAnotherWorkersId_IsDeniedAndChangesNothing()
    {
        var other = server.Replication.Apply(new Domain.Workers.Lifecycle.RegisterWorker(
            "w2.test:9090", "w2.test:9191", [], new(0, 0, 0), new("", "", ""), ""));
        var before = server.Replication.Current.Workers[other.Id];

        var call = () => Client("worker").HeartbeatAsync(new HeartbeatRequest { WorkerId = $"{other.Id}" }).ResponseAsync;

        (await call.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().Be(StatusCode.PermissionDenied);
        server.Replication.Current.Workers[other.Id].Should().BeSameAs(before);
    }

    [Fact]
    public async Task Heartbeat_OfAForgottenWorkersId_IsDeniedToOthers()
    {
        var other = server.Replication.Apply(new Domain.Workers.Lifecycle.RegisterWorker(
            "w2.test:9090", "w2.test:9191", [], new(0, 0, 0), new("", "", ""), ""));
        server.Replication.Apply(new Domain.Workers.Lifecycle.RemoveWorker(other.Id)).IsAccepted.Should().BeTrue();

        var call = () => Client("worker").HeartbeatAsync(new HeartbeatRequest { WorkerId = $"{other.Id}" }).ResponseAsync;

        (await call.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().Be(StatusCode.PermissionDenied);
    }

    [Fact]
    public async Task Reranker_MayRegisterOnlyItsOwnAddress()
    {
        var registration = await Client("worker").RegisterRerankerAsync(new RegisterRerankerRequest { GrpcAddress = SecureServer.WorkerAddress });
        var heartbeat = await Client("worker").RerankerHeartbeatAsync(new RerankerHeartbeatRequest { RerankerId = registration.RerankerId });
        var other = () => Client("worker").RegisterRerankerAsync(new RegisterRerankerRequest { GrpcAddress = "r2.test:9090" }).ResponseAsync;

        heartbeat.Ok.Should().BeTrue();
        (await other.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().Be(StatusCode.PermissionDenied);
    }

    [Fact]
    public async Task Heartbeat_WithAnUnknownId_IsAnsweredNotOkInsteadOfDenied()
    {
        var answer = await Client("worker").HeartbeatAsync(new HeartbeatRequest { WorkerId = "77" });

        answer.Ok.Should().BeFalse();
    }

    private static RegisterWorkerRequest Registration(string raftAddress, string grpcAddress = "w1.test:9090") =>
        new() { GrpcAddress = grpcAddress, RaftAddress = raftAddress };

    private ulong Register(string grpcAddress, string raftAddress) => server.Replication.Apply(
        new Domain.Workers.Lifecycle.RegisterWorker(grpcAddress, raftAddress, [], new(0, 0, 0), new("", "", ""), "")).Id;

    private PlacementService.PlacementServiceClient Client(string caller) => new(server.Connect(caller, server.Server.Grpc));
}
