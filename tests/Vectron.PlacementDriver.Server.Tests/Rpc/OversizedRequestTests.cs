using Grpc.Core;
using Grpc.Health.V1;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using HealthService = Grpc.Health.V1.Health;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>Sends requests that are small enough on the wire, but would take far more memory once read.</summary>
public sealed class OversizedRequestTests : ServiceFixture
{
    [Fact]
    public async Task Heartbeat_WithMoreReportsThanAListHasShards_IsRefusedAndNotWritten()
    {
        await AddWorkersAsync(1);
        var before = Replication.Current.Workers[1];
        var request = new HeartbeatRequest { WorkerId = "1", VectorCount = 7 };
        request.ShardMembership.AddRange(Enumerable.Repeat(new ShardMembershipInfo(), 30_000));

        var status = await GetFailureStatusAsync(Client.HeartbeatAsync(request));

        status.StatusCode.Should().Be(StatusCode.InvalidArgument);
        status.Detail.Should().Contain("too many entries in shard_membership");
        Replication.Current.Workers[1].Should().BeSameAs(before);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Heartbeat_WithTheReportsOfAFullList_IsAccepted()
    {
        await AddWorkersAsync(1);
        var request = new HeartbeatRequest { WorkerId = "1" };
        request.ShardMembership.AddRange(Enumerable.Repeat(new ShardMembershipInfo { NodeIds = { 1 } }, 14_000));

        (await Client.HeartbeatAsync(request)).Ok.Should().BeTrue();
    }

    [Fact]
    public async Task AdminCall_WithTooManyEntriesInAnInnerMessage_IsRefused()
    {
        var rules = new PlacementRules { UseZones = { Enumerable.Repeat("", 30_000) } };
        var request = new DryRunRequest { SetPlacement = new() { Collection = "docs", Rules = rules } };
        var client = new DryRunService.DryRunServiceClient(Server.Channel);

        var status = await GetFailureStatusAsync(client.DryRunAsync(request));

        status.Detail.Should().Contain("too many entries in use_zones");
    }

    [Fact]
    public async Task CompressedRequest_ThatExpandsBeyondTheSizeLimit_IsRefused()
    {
        var request = new GetWorkerRequest { Collection = "docs", VectorId = new string('v', 5 << 20) };
        var compression = new Metadata { { "grpc-internal-encoding-request", "gzip" } };

        var status = await GetFailureStatusAsync(Client.GetWorkerAsync(request, compression));

        status.StatusCode.Should().Be(StatusCode.ResourceExhausted);
    }

    [Fact]
    public async Task HealthCheck_ThatIsTooLongToPassWithoutAScan_IsRefused()
    {
        var request = new HealthCheckRequest { Service = new string('s', 30_000) };

        var status = await GetFailureStatusAsync(new HealthService.HealthClient(Server.Channel).CheckAsync(request));

        status.StatusCode.Should().Be(StatusCode.ResourceExhausted);
    }
}
