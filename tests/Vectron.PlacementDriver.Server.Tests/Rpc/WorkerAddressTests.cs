using Microsoft.Extensions.DependencyInjection;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Diagnostics;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>The Raft address identifies a worker. The address is case-insensitive and must be unique.</summary>
public sealed class WorkerAddressTests : ServiceFixture
{
    [Fact]
    public async Task RegisterWorker_SameRaftAddressInDifferentCase_ReturnsTheSameId()
    {
        var first = await RegisterAsync("w1:9090", "Worker-1.Example:9191");
        var second = await RegisterAsync("w1:9090", "worker-1.example:9191");

        second.WorkerId.Should().Be(first.WorkerId);
        Replication.Current.Workers.Should().ContainSingle().Which.Value.RaftAddress.Should().Be("Worker-1.Example:9191");
    }

    [Fact]
    public async Task RegisterWorker_TwoWorkersWithTheSameRaftAddress_RaisesAnOperatorNotice()
    {
        var notices = Server.Services.GetRequiredService<OperatorNotices>();
        await RegisterAsync("10.0.0.1:9000", "localhost:9100");
        await RegisterAsync("10.0.0.2:9000", "localhost:9100");
        notices.GetRecent().Should().BeEmpty("a single change may just mean that the worker has a new gRPC address");

        await RegisterAsync("10.0.0.1:9000", "localhost:9100");
        await RegisterAsync("10.0.0.2:9000", "localhost:9100");

        notices.GetRecent().Should().ContainSingle().Which.Should().Be(
            "two workers, 10.0.0.1:9000 and 10.0.0.2:9000, register with the same raft address localhost:9100 and are "
            + "both treated as worker 1. If both run, stop the newer one, and give it its own raft address and a new "
            + "data directory. The original must keep its raft address, which identifies its disk");
        Time.Advance(TimeSpan.FromHours(2));
        notices.GetRecent().Should().BeEmpty();
    }

    [Theory]
    [InlineData("w1", "localhost", "w1")]
    [InlineData("w1", "localhost", "localhost", "w1", "w1")]
    [InlineData("w1", "localhost", "w1", "typo", "w1")]
    public async Task RegisterWorker_CorrectedGrpcAddress_RaisesNoNotice(params string[] hosts)
    {
        foreach (var host in hosts)
        {
            await RegisterAsync($"{host}:9090", "w1:9191");
        }

        Server.Services.GetRequiredService<OperatorNotices>().GetRecent().Should().BeEmpty();
    }

    private async Task<RegisterWorkerResponse> RegisterAsync(string grpcAddress, string raftAddress) =>
        await Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = grpcAddress, RaftAddress = raftAddress });
}
