using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Tests.Security;

/// <summary>The history names a caller by its credentials.</summary>
public sealed class CallerNameTests(SecureServer fixture) : IClassFixture<SecureServer>
{
    [Theory]
    [InlineData("operator", "operator/anna")]
    [InlineData("operator token", "operator/tokened")]
    public async Task Change_NamesTheRoleAndNameOfItsCaller(string caller, string expected)
    {
        var operations = new OperationsService.OperationsServiceClient(fixture.GetChannel(caller, fixture.Server.Grpc));
        var claim = new Metadata { { "vectron-claimed-name", "somebody-else" } };

        await operations.PauseSchedulingAsync(new PauseSchedulingRequest { Kind = "merge", Reason = caller }, claim);

        var history = await operations.GetHistoryAsync(new GetHistoryRequest { Subject = "scheduling" });
        history.Entries[^1].By.Should().Be(expected);
    }
}
