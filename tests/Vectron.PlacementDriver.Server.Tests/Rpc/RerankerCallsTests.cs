using Grpc.Core;
using Vectron.PlacementDriver.Planning.Rerankers;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Rpc.Rerankers;
using Vectron.PlacementDriver.StateMachine.Rerankers;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

public sealed class RerankerCallsTests : ServiceFixture
{
    [Fact]
    public async Task GetReranker_RotatesAmongHealthyRerankers()
    {
        await RegisterAsync("a:1", "b:1", "c:1");
        Time.Advance(TimeSpan.FromSeconds(60));
        await Client.RerankerHeartbeatAsync(new RerankerHeartbeatRequest { RerankerId = "1" });
        await Client.RerankerHeartbeatAsync(new RerankerHeartbeatRequest { RerankerId = "3" });
        var nowUnixMs = Time.GetUtcNow().ToUnixTimeMilliseconds();
        Replication.Apply(new MarkRerankersSilent(RerankerLivenessCheck.FindSilent(Replication.Current, nowUnixMs, 0)));

        var returnedAddresses = new List<string>();
        for (var i = 0; i < 4; i++)
        {
            returnedAddresses.Add((await Client.GetRerankerAsync(new GetRerankerRequest())).GrpcAddress);
        }

        returnedAddresses.Should().Equal("a:1", "c:1", "a:1", "c:1");
    }

    [Fact]
    public async Task GetReranker_WithoutAHealthyReranker_FailsWithUnavailableAndTheReason()
    {
        var noneRegistered = await GetFailureStatusAsync(Client.GetRerankerAsync(new GetRerankerRequest()));
        await RegisterAsync("a:1");
        Time.Advance(TimeSpan.FromSeconds(30));
        Replication.Apply(new MarkRerankersSilent([new SilentReranker(1, StartTime.ToUnixTimeMilliseconds())]));
        var allSilent = await GetFailureStatusAsync(Client.GetRerankerAsync(new GetRerankerRequest()));

        noneRegistered.Should().Be(new Status(StatusCode.Unavailable, "no reranker has registered"));
        allSilent.Should().Be(new Status(StatusCode.Unavailable, "no reranker is healthy (1 registered)"));
    }

    [Fact]
    public async Task ListRerankers_ShowsTheRegisteredDetails()
    {
        await Client.RegisterRerankerAsync(new RegisterRerankerRequest
        {
            GrpcAddress = "a:1",
            Capabilities = { "gpu", "cross-encoder" },
            Zone = "z",
        });

        var reranker = (await Client.ListRerankersAsync(new ListRerankersRequest())).Rerankers.Should().ContainSingle().Which;

        (reranker.RerankerId, reranker.GrpcAddress, reranker.Healthy).Should().Be(("1", "a:1", true));
        reranker.LastHeartbeat.Should().Be(StartTime.ToUnixTimeSeconds());
        reranker.Metadata.Should().BeEquivalentTo(new Dictionary<string, string> { ["capabilities"] = "cross-encoder,gpu", ["zone"] = "z" });
    }

    [Fact]
    public async Task ListRerankers_ResponseExceedsTheSizeLimit_OmitsTheMetadata()
    {
        await Client.RegisterRerankerAsync(new RegisterRerankerRequest { GrpcAddress = "a:1", Zone = "z" });

        RerankerListing.Of(Replication.Current, maxBytes: 10).Rerankers.Should().ContainSingle().Which.Metadata.Should().BeEmpty();
    }

    [Theory]
    [InlineData("9", StatusCode.NotFound, "reranker '9' not found")]
    [InlineData("", StatusCode.InvalidArgument, "reranker_id is required")]
    [InlineData("x", StatusCode.InvalidArgument, "reranker_id 'x' must be a decimal number")]
    public async Task RerankerHeartbeat_UnknownOrInvalidId_ReportsTheReason(string id, StatusCode code, string expected)
    {
        var status = await GetFailureStatusAsync(Client.RerankerHeartbeatAsync(new RerankerHeartbeatRequest { RerankerId = id }));

        status.StatusCode.Should().Be(code);
        status.Detail.Should().StartWith(expected);
    }

    [Theory]
    [InlineData("0.0.0.0:1", "reranker grpc_address '0.0.0.0:1' is a wildcard")]
    [InlineData("", "reranker grpc_address is required")]
    public async Task RegisterReranker_WildcardOrEmptyAddress_IsRefused(string address, string expected)
    {
        var status = await GetFailureStatusAsync(Client.RegisterRerankerAsync(new RegisterRerankerRequest { GrpcAddress = address }));

        status.StatusCode.Should().Be(StatusCode.InvalidArgument);
        status.Detail.Should().StartWith(expected);
    }

    private async Task RegisterAsync(params string[] addresses)
    {
        foreach (var address in addresses)
        {
            await Client.RegisterRerankerAsync(new RegisterRerankerRequest { GrpcAddress = address });
        }
    }
}
