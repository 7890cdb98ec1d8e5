using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

public sealed class CollectionCallsTests : ServiceFixture
{
    [Fact]
    public async Task CreateCollection_WithoutWorkers_ReportsThatWorkersAreMissing()
    {
        var status = await GetFailureStatusAsync(Client.CreateCollectionAsync(CreateRequest()));

        status.StatusCode.Should().Be(StatusCode.FailedPrecondition);
        status.Detail.Should().Contain("worker");
    }

    [Fact]
    public async Task CreateCollection_Twice_FailsWithAlreadyExists()
    {
        await AddWorkersAsync(1);
        (await Client.CreateCollectionAsync(CreateRequest())).Success.Should().BeTrue();

        (await GetFailureStatusAsync(Client.CreateCollectionAsync(CreateRequest()))).StatusCode.Should().Be(StatusCode.AlreadyExists);
    }

    [Theory]
    [InlineData("", "cosine")]
    [InlineData("cosine", "cosine")]
    [InlineData("EUCLIDEAN", "euclidean")]
    [InlineData("manhattan", null)]
    [InlineData("0", null)]
    [InlineData(" dot", null)]
    [Trait("Category", "Long")]
    public async Task CreateCollection_Distance_IsParsedCaseInsensitivelyAndRefusedIfUnknown(string distance, string? expected)
    {
        await AddWorkersAsync(1);
        var request = CreateRequest();
        request.Distance = distance;

        if (expected is null)
        {
            var status = await GetFailureStatusAsync(Client.CreateCollectionAsync(request));
            status.StatusCode.Should().Be(StatusCode.InvalidArgument);
            status.Detail.Should().Contain("cosine, euclidean or dot");
            return;
        }

        await Client.CreateCollectionAsync(request);
        (await Client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = "docs" }))
            .Distance.Should().Be(expected);
    }

    [Theory]
    [InlineData(int.MinValue, false)]
    [InlineData(-1, false)]
    [InlineData(0, false)]
    [InlineData(1, true)]
    [InlineData(65_536, true)]
    [InlineData(65_537, false)]
    [InlineData(int.MaxValue, false)]
    [Trait("Category", "Long")]
    public async Task CreateCollection_Dimension_IsAcceptedOnlyWithinItsBounds(int dimension, bool isAccepted)
    {
        await AddWorkersAsync(1);
        var request = CreateRequest();
        request.Dimension = dimension;

        await AssertAcceptedOrRejectedAsync(Client.CreateCollectionAsync(request), isAccepted, "dimension");
    }

    [Theory]
    [InlineData("", "collection name is required")]
    [InlineData("a\u0000b", "control character")]
    [InlineData("a\nb", "control character")]
    [InlineData("a\u0085b", "control character")]
    public async Task CollectionCalls_InvalidName_FailWithInvalidArgument(string name, string expected)
    {
        var statuses = new[]
        {
            await GetFailureStatusAsync(Client.CreateCollectionAsync(new CreateCollectionRequest { Name = name, Dimension = 1 })),
            await GetFailureStatusAsync(Client.DeleteCollectionAsync(new DeleteCollectionRequest { Name = name })),
            await GetFailureStatusAsync(Client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = name })),
            await GetFailureStatusAsync(Client.GetWorkerAsync(new GetWorkerRequest { Collection = name })),
        };

        statuses.Should().OnlyContain(status => status.StatusCode == StatusCode.InvalidArgument)
            .And.OnlyContain(status => status.Detail.Contains(expected));
    }

    [Theory]
    [InlineData('x', 255, true)]
    [InlineData('x', 256, false)]
    [InlineData('é', 127, true)]
    [InlineData('é', 128, false)]
    [InlineData('x', 1_048_576, false)]
    public async Task CreateCollection_Name_IsAcceptedUpToItsByteLimit(char letter, int count, bool isAccepted)
    {
        await AddWorkersAsync(1);
        var request = CreateRequest();
        request.Name = new string(letter, count);

        await AssertAcceptedOrRejectedAsync(Client.CreateCollectionAsync(request), isAccepted, "collection name");
        Replication.Current.Collections.Should().HaveCount(isAccepted ? 1 : 0);
    }

    [Fact]
    public async Task CreateCollection_SeveralInvalidFields_ReportsAllFieldsInOneError()
    {
        var status = await GetFailureStatusAsync(Client.CreateCollectionAsync(
            new CreateCollectionRequest { Name = "docs", Dimension = 0, Distance = "x" }));

        status.Detail.Should().Contain("dimension").And.Contain("distance");
    }

    [Fact]
    public async Task CollectionCalls_UnknownName_FailWithNotFound()
    {
        var statuses = new[]
        {
            await GetFailureStatusAsync(Client.DeleteCollectionAsync(new DeleteCollectionRequest { Name = "x" })),
            await GetFailureStatusAsync(Client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = "x" })),
            await GetFailureStatusAsync(Client.GetWorkerAsync(new GetWorkerRequest { Collection = "x", VectorId = "v" })),
        };

        statuses.Should().OnlyContain(status => status.StatusCode == StatusCode.NotFound)
            .And.OnlyContain(status => status.Detail == "collection 'x' not found");
    }

    [Fact]
    public async Task ListCollections_AfterCreatingAndDeleting_ListsTheRemainingOnes()
    {
        await AddWorkersAsync(1);
        foreach (var name in new[] { "b", "a", "c" })
        {
            await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = name, Dimension = 1 });
        }

        (await Client.DeleteCollectionAsync(new DeleteCollectionRequest { Name = "b" })).Success.Should().BeTrue();

        (await Client.ListCollectionsAsync(new ListCollectionsRequest())).Collections.Should().Equal("a", "c");
        (await GetFailureStatusAsync(Client.GetWorkerAsync(new GetWorkerRequest { Collection = "b" })))
            .StatusCode.Should().Be(StatusCode.NotFound);
    }

    [Fact]
    public async Task GetCollectionStatus_WithLeaders_ShowsAllDetailsOfEveryShard()
    {
        await AddWorkersAsync(3);
        await Client.CreateCollectionAsync(CreateRequest());
        await ReportLeadershipAsync(2);

        var response = await Client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = "docs" });

        (response.Name, response.Dimension, response.Distance).Should().Be(("docs", 4, "cosine"));
        response.Shards.Select(shard => new KeyRange(shard.KeyRangeStart, shard.KeyRangeEnd))
            .Should().Equal(KeyRange.SplitWhole(16));
        response.Shards.Should().OnlyContain(shard => shard.Ready
            && shard.LeaderId == 2
            && shard.LeaderGrpcAddress == "worker-2:9090"
            && shard.ShardEpoch == 1
            && shard.Replicas.Count == 3
            && shard.ReplicaGrpcAddresses.Single() == "worker-2:9090");
    }

    [Fact]
    public async Task GetCollectionStatus_BeforeALeaderWasReported_IsNotReady()
    {
        await AddWorkersAsync(1);
        await Client.CreateCollectionAsync(CreateRequest());

        var response = await Client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = "docs" });

        response.Shards.Should().HaveCount(16).And.OnlyContain(shard => !shard.Ready && shard.LeaderId == 0);
    }

    private static CreateCollectionRequest CreateRequest() => new() { Name = "docs", Dimension = 4 };

    private static async Task AssertAcceptedOrRejectedAsync<T>(AsyncUnaryCall<T> call, bool isAccepted, string field)
    {
        if (isAccepted)
        {
            await call;
            return;
        }

        var status = await GetFailureStatusAsync(call);
        status.StatusCode.Should().Be(StatusCode.InvalidArgument);
        status.Detail.Should().Contain(field);
        status.Detail.Length.Should().BeLessThan(1_000);
    }
}
