using Grpc.Core;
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
        var call = new AuditInterceptor(new AuditLog(logger.Factory)).Intercept<DeleteCollectionRequest, DeleteCollectionResponse>(method, (_, context) =>
        {
            context.Status = refusal is null ? default : new Status(StatusCode.NotFound, refusal);
            return Task.FromResult(new DeleteCollectionResponse());
        });

        await call(new DeleteCollectionRequest { Name = "docs" }, new InProcessCallContext(method.FullName));

        logger.Lines.Should().ContainSingle().Which.Message.Should().EndWith(expectedEnd);
    }
}
