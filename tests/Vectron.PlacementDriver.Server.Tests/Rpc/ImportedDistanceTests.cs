using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>Tests that a node does not guess the distance of an imported collection.</summary>
public sealed class ImportedDistanceTests : ServiceFixture
{
    private ImportService.ImportServiceClient Imports => new(Server.Channel);

    [Theory]
    [InlineData("")]
    [InlineData("Cosine")]
    public async Task Import_WithAWordThatWorkersReadDifferently_IsRefused(string distance)
    {
        var status = await GetFailureStatusAsync(Imports.ImportClusterAsync(CreateRequest(distance)));

        status.StatusCode.Should().Be(StatusCode.InvalidArgument);
        status.Detail.Should().Contain("must be cosine, euclidean or dot, in lower case");
    }

    [Fact]
    public async Task Import_OfADotCollection_NeedsNoCapability()
    {
        await Imports.ImportClusterAsync(CreateRequest("dot"));

        Replication.Current.Collections["docs"].Distance.Should().Be(StateMachine.Collections.Distance.Dot);
    }

    private static ImportClusterRequest CreateRequest(string distance)
    {
        var worker = new ImportedWorker { WorkerId = 1, GrpcAddress = "w:1", RaftAddress = "w:2", Healthy = true };
        var shard = new ImportedShard { ShardId = 1, KeyRangeEnd = ulong.MaxValue, Epoch = 1, LeaderId = 1 };
        shard.Replicas.Add(1);
        var collection = new ImportedCollection
        {
            Name = "docs",
            Dimension = 4,
            Distance = distance,
            ReplicationFactor = 1,
            Shards = { shard },
        };
        return new ImportClusterRequest
        {
            ImportId = new string('a', 32),
            Source = "old",
            Parts = 1,
            Workers = { worker },
            Collections = { collection },
        };
    }
}
