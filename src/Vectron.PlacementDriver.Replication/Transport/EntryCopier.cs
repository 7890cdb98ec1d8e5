using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Protocol.Peer.V1;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// Copies entries into an append request until the request holds about <see cref="PeerChannel.ChunkSize"/> bytes. The
/// result is false if the entries cannot be copied because a snapshot has replaced them.
/// </summary>
internal sealed class EntryCopier(AppendEntriesRequest request) : ILogEntryConsumer<IRaftLogEntry, bool>
{
    /// <inheritdoc />
    public async ValueTask<bool> ReadAsync<TEntry, TList>(TList entries, long? snapshotIndex, CancellationToken cancellationToken)
        where TEntry : IRaftLogEntry
        where TList : IReadOnlyList<TEntry>
    {
        if (snapshotIndex is not null)
        {
            return false;
        }

        await AppendSender.FillRequestAsync<TEntry, TList>(entries, startOffset: 0, request, cancellationToken);
        return true;
    }
}
