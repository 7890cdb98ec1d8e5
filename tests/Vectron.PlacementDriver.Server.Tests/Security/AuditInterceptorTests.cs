using Grpc.Core;
using Vectron.PlacementDriver.Platform.Certificates;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Tests.Scheduling;
using Vectron.PlacementDriver.Testing.VirtualTime;

namespace Vectron.PlacementDriver.Server.Tests.Security;

public sealed class AuditInterceptorTests
{
    [Theory]
    [InlineData(null, "}: OK ")]
    [InlineData("no such collection", "}: NotFound no such collection")]
    public async Task AuditedCall_IsLoggedWithItsOutcome(string? refusal, string expectedEnd)
    {
        var logger = new RecordingLogger<AuditLog>();
        var marshaller = Marshallers.StringMarshaller;
        var method = new Method<string, string>(MethodType.Unary, PlacementService.Descriptor.FullName, "DeleteCollection", marshaller, marshaller);
        var audit = new AuditInterceptor(new AuditLog(logger.Factory), new TokenDetector(credentials: null));
        var call = audit.Intercept<DeleteCollectionRequest, DeleteCollectionResponse>(method, (_, context) =>
        {
            context.Status = refusal is null ? default : new Status(StatusCode.NotFound, refusal);
            return Task.FromResult(new DeleteCollectionResponse());
        });

        await call(new DeleteCollectionRequest { Name = "docs" }, new InProcessCallContext(method.FullName));

        logger.Lines.Should().ContainSingle().Which.Message.Should().EndWith(expectedEnd);
    }

    [Fact]
    public async Task Token_InPlaceOfAName_IsNotLogged()
    {
        var logger = new RecordingLogger<AuditLog>();
        var marshaller = Marshallers.StringMarshaller;
        var method = new Method<string, string>(
            MethodType.Unary, AccessService.Descriptor.FullName, "RevokeName", marshaller, marshaller);
        var audit = new AuditInterceptor(new AuditLog(logger.Factory), new TokenDetector(credentials: null));
        var call = audit.Intercept<RevokeNameRequest, RevokeNameResponse>(
            method, (_, _) => Task.FromResult(new RevokeNameResponse()));

        await call(new() { Name = IssueTime.CreateToken(issuedUnixMs: 1) }, new InProcessCallContext(method.FullName));

        logger.Lines.Should().ContainSingle().Which.Message.Should().Contain("(a token)").And.NotContain("vpd1");
    }
}
