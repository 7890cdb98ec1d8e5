using DotNext.Net.Cluster.Consensus.Raft;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// Sends a snapshot to one member without blocking the leader. DotNext holds the log's read lock during its call, so
/// the file is transferred in the background, over the bulk connection. Each round sends an empty append as the
/// heartbeat and returns "rejected" until the file has arrived. A round waits briefly, so a small snapshot needs only
/// one round.
/// </summary>
internal sealed class SnapshotSender(
    PeerIdentity peer, PeerChannel channel, AppendSender appends, SnapshotStore snapshots, RaftTimings timings, ILogger logger)
{
    private static readonly TimeSpan DiskFullPause = TimeSpan.FromSeconds(5);

    private long transferIndex;
    private Task<InstallSnapshotResponse?>? transfer;

    /// <summary>Runs one round for the snapshot: probes the member, then starts, awaits or reports the transfer.</summary>
    /// <param name="term">The leader's term.</param>
    /// <param name="index">The snapshot's index.</param>
    /// <param name="snapshotTerm">The term of that index.</param>
    /// <param name="configuration">The member list's bytes.</param>
    /// <param name="version">The member list's version.</param>
    /// <param name="cancellationToken">Ends the round.</param>
    /// <param name="lifetime">Ends the transfer.</param>
    public async Task<Result<HeartbeatResult>> SendAsync(
        long term, long index, long snapshotTerm, byte[] configuration, long version, CancellationToken cancellationToken, CancellationToken lifetime)
    {
        var file = transfer is null or { IsCompleted: true } ? snapshots.OpenCurrent(index) : null;
        try
        {
            var probe = await ProbeAsync(term, index, snapshotTerm, cancellationToken);
            if (probe.Term > term || probe.Value.Result is not HeartbeatResult.Rejected)
            {
                return new Result<HeartbeatResult> { Term = probe.Term, Value = probe.Value.Result };
            }

            if (CollectFinishedTransfer(index) is { } arrived)
            {
                return arrived;
            }

            if (file is not null)
            {
                StartTransfer(file, term, index, snapshotTerm, configuration, version, lifetime);
                file = null;
            }

            if (transfer is { } running)
            {
                _ = await Task.WhenAny(running, Task.Delay(timings.SnapshotWait, cancellationToken));
            }

            return CollectFinishedTransfer(index) ?? new Result<HeartbeatResult> { Term = probe.Term, Value = HeartbeatResult.Rejected };
        }
        finally
        {
            file?.Dispose();
        }
    }

    private Task<Result<ReplicationStatus>> ProbeAsync(long term, long index, long snapshotTerm, CancellationToken cancellationToken) =>
        appends.SendAsync(
            new AppendEntriesRequest { Term = term, PrevIndex = index, PrevTerm = snapshotTerm, CommitIndex = index }, cancellationToken);

    private void StartTransfer(
        FileStream file, long term, long index, long snapshotTerm, byte[] configuration, long version, CancellationToken lifetime)
    {
        var header = new SnapshotHeader
        {
            Term = term,
            SnapshotIndex = index,
            SnapshotTerm = snapshotTerm,
            Length = file.Length,
            ConfigurationVersion = version,
            Configuration = ByteString.CopyFrom(configuration),
        };
        TransportLog.SnapshotSending(logger, index, peer.NodeId, file.Length);
        (transferIndex, transfer) = (index, Task.Run(() => TransferAsync(file, header, lifetime), CancellationToken.None));
    }

    private async Task<InstallSnapshotResponse?> TransferAsync(FileStream file, SnapshotHeader header, CancellationToken lifetime)
    {
        try
        {
            var response = await SendAsync(file, header, lifetime);
            TransportLog.SnapshotSent(logger, header.SnapshotIndex, peer.NodeId);
            ReplicationMetrics.SnapshotsSent.Add(1);
            return response;
        }
        catch (Exception e) when (e is RpcException or IOException or InvalidOperationException or OperationCanceledException)
        {
            TransportLog.SnapshotNotSent(logger, header.SnapshotIndex, peer.NodeId, e.Message);
            if (e is RpcException { StatusCode: StatusCode.ResourceExhausted })
            {
                // The member's disk is full. Without a pause, the next round would fail at once for the same reason.
                await Task.Delay(DiskFullPause, lifetime).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            return null;
        }
    }

    private async Task<InstallSnapshotResponse> SendAsync(FileStream file, SnapshotHeader header, CancellationToken lifetime)
    {
        snapshots.BeginSending();
        try
        {
            using (file)
            {
                return await channel.InstallSnapshotAsync(header, file, lifetime);
            }
        }
        finally
        {
            snapshots.EndSending();
        }
    }

    private Result<HeartbeatResult>? CollectFinishedTransfer(long index)
    {
        if (transfer is not { IsCompletedSuccessfully: true } done)
        {
            return null;
        }

        transfer = null;
        return done.GetAwaiter().GetResult() is { } response && transferIndex == index
            && WireOutcome.Read(response.Outcome) is HeartbeatResult.Replicated or HeartbeatResult.ReplicatedWithLeaderTerm
            ? new Result<HeartbeatResult> { Term = response.Term, Value = WireOutcome.Read(response.Outcome) }
            : null;
    }
}
