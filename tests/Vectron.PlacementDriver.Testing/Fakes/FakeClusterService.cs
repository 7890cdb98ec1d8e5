using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Testing.Fakes;

/// <summary>Forwards cluster calls to a test's handler.</summary>
internal sealed class FakeClusterService(FakeDriverNode.Handler handler) : ClusterService.ClusterServiceBase
{
    public override async Task<GetClusterStatusResponse> GetClusterStatus(GetClusterStatusRequest request, ServerCallContext context) =>
        (GetClusterStatusResponse)await handler(request, context);
}
