using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.StateMachine.Collections;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

/// <summary>
/// Names with line separators or direction marks garble output. New collections with such names are refused, but
/// existing collections keep working.
/// </summary>
public sealed class UnsafeCollectionNameTests : ServiceFixture
{
    [Theory]
    [InlineData("two\u2028lines")]
    [InlineData("two\u2029paragraphs")]
    [InlineData("backwards\u202e")]
    [InlineData("\u2066isolated")]
    [InlineData("\u200fmark")]
    [Trait("Category", "Long")]
    public async Task CreateCollection_NameWithALineSeparatorOrDirectionMark_IsRefusedWithAnEscapedOneLineError(string name)
    {
        await AddWorkersAsync(1);

        var status = await GetFailureStatusAsync(Client.CreateCollectionAsync(new CreateCollectionRequest { Name = name, Dimension = 4 }));

        status.StatusCode.Should().Be(StatusCode.InvalidArgument);
        status.Detail.Should().Match("collection name '*\\u20??*' contains a line separator or a text direction mark");
        Replication.Current.Collections.Should().BeEmpty();
    }

    // Persian, Hindi and other languages need the zero-width joiner and non-joiner characters.
    [Theory]
    [InlineData("نمی\u200cخواهم")]
    [InlineData("日本語 🧑\u200d🚀")]
    public async Task CreateCollection_NameWithAZeroWidthJoinerOrNonJoiner_IsAccepted(string name)
    {
        await AddWorkersAsync(1);

        (await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = name, Dimension = 4 })).Success.Should().BeTrue();
    }

    [Fact]
    public async Task ExistingCollection_WithAnUnsafeName_StaysUsableAndDeletable()
    {
        const string name = "two\u2028lines\u202e";
        await AddWorkersAsync(1);
        Replication.Apply(new CreateCollection(name, 4, Distance.Cosine)).IsAccepted.Should().BeTrue();

        (await Client.ListCollectionsAsync(new ListCollectionsRequest())).Collections.Should().Equal(name);
        (await Client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = name })).Shards.Should().NotBeEmpty();
        (await GetFailureStatusAsync(Client.CreateCollectionAsync(new CreateCollectionRequest { Name = name, Dimension = 4 })))
            .StatusCode.Should().Be(StatusCode.AlreadyExists);
        (await Client.DeleteCollectionAsync(new DeleteCollectionRequest { Name = name })).Success.Should().BeTrue();
    }
}
