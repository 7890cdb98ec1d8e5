using System.Text;
using Grpc.Core;
using Grpc.Health.V1;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

public sealed class LongRefusalTests : ServiceFixture
{
    [Theory]
    [InlineData("x")]
    [InlineData("\u20ac")]
    [InlineData("\U0001F600")]
    public async Task Refusal_ThatQuotesALongValue_IsShortened(string character)
    {
        var operations = new OperationsService.OperationsServiceClient(Server.Channel);
        var request = new PauseSchedulingRequest { Kind = string.Concat(Enumerable.Repeat(character, 100_000)) };

        var status = await GetFailureStatusAsync(operations.PauseSchedulingAsync(request));

        status.StatusCode.Should().Be(StatusCode.InvalidArgument);
        status.Detail.Should().Contain($"{character} [...] {character}").And.NotContain("\ufffd");
        Encoding.UTF8.GetByteCount(status.Detail).Should().BeInRange(ShortText.MaxBytes - 10, ShortText.MaxBytes);
    }

    [Fact]
    public async Task HealthCheck_OfALongUnknownName_GetsAShortRefusal()
    {
        var health = new Grpc.Health.V1.Health.HealthClient(Server.Channel);
        var request = new HealthCheckRequest { Service = new('x', 15_000) };

        var status = await GetFailureStatusAsync(health.CheckAsync(request));

        status.StatusCode.Should().Be(StatusCode.NotFound);
        status.Detail.Length.Should().BeLessThanOrEqualTo(ShortText.MaxBytes);
    }

    [Fact]
    public void Refusal_BeforeTheRequestIsRead_FitsIntoTheMetadata() =>
        EncodedStatus.Of(new Status(StatusCode.PermissionDenied, new string('%', 100_000))).Message.Length
            .Should().BeLessThanOrEqualTo(3 * ShortText.MaxBytes);
}
