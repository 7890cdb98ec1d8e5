using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>The calls to one peer, over the real or the simulated network. Failed calls throw an <see cref="RpcException"/>.</summary>
internal interface IPeerCalls
{
    /// <inheritdoc cref="PeerChannel.AppendEntriesAsync"/>
    Task<AppendEntriesResponse> AppendEntriesAsync(AppendEntriesRequest request, CancellationToken cancellationToken);

    /// <inheritdoc cref="PeerChannel.ReadIndexAsync"/>
    Task<ReadIndexResponse> ReadIndexAsync(long term, TimeSpan deadline, CancellationToken cancellationToken);

    /// <inheritdoc cref="PeerChannel.ProposeAsync"/>
    Task<ProposeResponse> ProposeAsync(ProposeRequest request, TimeSpan deadline, CancellationToken cancellationToken);
}
