using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Defences.LargeReads;

namespace Vectron.PlacementDriver.Server.Watching;

/// <summary>The stream of a watch. Its snapshots are large reads, but its changes never wait for a turn.</summary>
/// <param name="stream">The stream.</param>
/// <param name="read">Takes the turns; null for a call within this process.</param>
internal sealed class WatchOutput(IServerStreamWriter<WatchResponse> stream, LargeRead? read)
{
    /// <summary>Sends a change or a confirmation.</summary>
    public Task WriteAsync(WatchResponse message, CancellationToken cancellationToken) =>
        stream.WriteAsync(message, cancellationToken);

    /// <summary>Waits for the turn in which to build the next part of a snapshot.</summary>
    public ValueTask TakeTurnAsync(CancellationToken cancellationToken) =>
        read?.TakeTurnAsync(cancellationToken) ?? ValueTask.CompletedTask;

    /// <summary>Sends a part of a snapshot, which ends the turn.</summary>
    public Task WritePartAsync(WatchResponse part, CancellationToken cancellationToken) =>
        read?.SendAsync(stream, part, cancellationToken) ?? WriteAsync(part, cancellationToken);
}
