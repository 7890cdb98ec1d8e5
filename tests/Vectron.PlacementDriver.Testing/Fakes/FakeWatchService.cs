using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Testing.Fakes;

/// <summary>Streams the responses of a test's handler, until the handler throws.</summary>
internal sealed class FakeWatchService(FakeDriverNode.Handler? handler) : WatchService.WatchServiceBase
{
    public override async Task Watch(
        WatchRequest request, IServerStreamWriter<WatchResponse> responseStream, ServerCallContext context)
    {
        if (handler is null)
        {
            throw new RpcException(new Status(StatusCode.Unimplemented, "this node serves no watches"));
        }

        while (true)
        {
            await responseStream.WriteAsync((WatchResponse)await handler(request, context), context.CancellationToken);
        }
    }
}
