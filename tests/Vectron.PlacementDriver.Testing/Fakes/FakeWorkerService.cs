using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Testing.Fakes;

/// <summary>Forwards an operator's calls about workers to a test's handler.</summary>
internal sealed class FakeWorkerService(FakeDriverNode.Handler handler) : WorkerService.WorkerServiceBase
{
    public override async Task<DeclareDiskSoundResponse> DeclareDiskSound(
        DeclareDiskSoundRequest request, ServerCallContext context) =>
        (DeclareDiskSoundResponse)await handler(request, context);
}
