using DotNext.Net.Cluster.Consensus.Raft;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// Sends a snapshot to one member without blocking the leader. DotNext holds the log's read lock while it calls this
/// class, so each call must return quickly. The file is therefore transferred in the background, over the bulk
/// connection.
/// </summary>
/// <remarks>
/// DotNext calls <see cref="SendAsync"/> in every replication round, and gets "rejected" until the member has the
/// snapshot. So one transfer can span many rounds.
/// </remarks>
internal sealed class SnapshotSender(
    PeerIdentity peer, PeerChannel channel, AppendSender appendSender, SnapshotStore snapshots, RaftTimings timings, ILogger logger)
{
    private const long NoIndex = 0;

    private static readonly TimeSpan DiskFullRetryDelay = TimeSpan.FromSeconds(5);

    // The background transfer, and the index of its snapshot. StartTransfer sets both, and CollectFinishedTransfer
    // clears the task. The task's result is null if the transfer failed.
    private volatile Task<InstallSnapshotResponse?>? transfer;
    private long transferIndex;

    private long olderInstalledIndex = NoIndex;

    /// <summary>Whether a transfer is running.</summary>
    public bool IsSending => transfer is { IsCompleted: false };

    /// <summary>
    /// The index of a snapshot that became outdated during its transfer; otherwise null. For example, the member has
    /// just installed snapshot 100, but the leader has meanwhile written snapshot 200. The next round should continue
    /// from 100, because the leader usually still has the entries that follow.
    /// </summary>
    public long? OlderInstalledIndex
    {
        get
        {
            var index = Volatile.Read(ref olderInstalledIndex);
            return index == NoIndex ? null : index;
        }
    }

    /// <summary>Resets <see cref="OlderInstalledIndex"/>, once a round has used it.</summary>
    public void ForgetOlderInstalledIndex() => Volatile.Write(ref olderInstalledIndex, NoIndex);

    /// <summary>Runs one replication round.</summary>
    /// <param name="term">The leader's term.</param>
    /// <param name="index">The log index of the snapshot's last entry.</param>
    /// <param name="snapshotTerm">The term of that entry.</param>
    /// <param name="configuration">The member list's bytes.</param>
    /// <param name="configurationVersion">The member list's version.</param>
    /// <param name="cancellationToken">Cancels this round.</param>
    /// <param name="lifetimeToken">Cancels the background transfer.</param>
    public async Task<Result<HeartbeatResult>> SendAsync(
        long term, long index, long snapshotTerm, byte[] configuration, long configurationVersion, CancellationToken cancellationToken, CancellationToken lifetimeToken)
    {
        ForgetOlderInstalledIndex();

        FileStream? fileToSend = null;
        if (!IsSending)
        {
            // An open file stays readable if a newer snapshot replaces it during this round. If that has already
            // happened, OpenCurrent returns null, and this round starts no transfer.
            fileToSend = snapshots.OpenCurrent(index);
        }

        try
        {
            // The probe is an empty append right after the snapshot's last entry, and also serves as a heartbeat.
            // The member rejects it as long as it lacks that entry.
            var probe = await ProbeAsync(term, index, snapshotTerm, cancellationToken);
            var hasNewerTerm = probe.Term > term;
            var hasSnapshot = probe.Value.Result is not HeartbeatResult.Rejected;
            if (hasNewerTerm || hasSnapshot)
            {
                return CreateResult(probe.Term, probe.Value.Result);
            }

            // A transfer from an earlier round may have succeeded meanwhile.
            if (CollectFinishedTransfer(index) is { } transferResult)
            {
                return transferResult;
            }

            if (fileToSend is not null)
            {
                StartTransfer(
                    fileToSend, term, index, snapshotTerm, configuration, configurationVersion, lifetimeToken);
                fileToSend = null; // The transfer now owns the file and closes it.
            }

            if (transfer is { } runningTransfer)
            {
                // Wait briefly, so that a small snapshot needs only one round.
                _ = await Task.WhenAny(runningTransfer, Task.Delay(timings.SnapshotWaitTime, cancellationToken));
            }

            return CollectFinishedTransfer(index) ?? CreateResult(probe.Term, HeartbeatResult.Rejected);
        }
        finally
        {
            fileToSend?.Dispose();
        }
    }

    private Task<Result<ReplicationStatus>> ProbeAsync(
        long term, long index, long snapshotTerm, CancellationToken cancellationToken)
    {
        var emptyAppend = new AppendEntriesRequest
        {
            Term = term,
            PrevIndex = index,
            PrevTerm = snapshotTerm,
            CommitIndex = index,
        };
        return appendSender.SendRequestAsync(emptyAppend, cancellationToken);
    }

    private void StartTransfer(
        FileStream file, long term, long index, long snapshotTerm, byte[] configuration, long configurationVersion, CancellationToken lifetimeToken)
    {
        var header = new SnapshotHeader
        {
            Term = term,
            SnapshotIndex = index,
            SnapshotTerm = snapshotTerm,
            Length = file.Length,
            ConfigurationVersion = configurationVersion,
            Configuration = ByteString.CopyFrom(configuration),
        };
        TransportLog.SnapshotSending(logger, index, peer.NodeId, file.Length);
        transferIndex = index;
        transfer = Task.Run(() => TransferAsync(file, header, lifetimeToken), CancellationToken.None);
    }

    private async Task<InstallSnapshotResponse?> TransferAsync(FileStream file, SnapshotHeader header, CancellationToken lifetimeToken)
    {
        try
        {
            using var content = file;
            var response = await channel.InstallSnapshotAsync(header, content, lifetimeToken);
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
                await Task.Delay(DiskFullRetryDelay, lifetimeToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            return null;
        }
    }

    // Returns the round's result if the member has installed a snapshot. Returns null if no transfer has finished, or
    // if the transfer failed or was refused. A finished transfer is forgotten.
    private Result<HeartbeatResult>? CollectFinishedTransfer(long newestSnapshotIndex)
    {
        if (transfer is not { IsCompletedSuccessfully: true } finishedTransfer)
        {
            return null;
        }

        transfer = null;
        var response = finishedTransfer.GetAwaiter().GetResult();
        if (response is null)
        {
            return null;
        }

        var outcome = WireOutcome.FromWire(response.Outcome);
        var isInstalled = outcome is HeartbeatResult.Replicated or HeartbeatResult.ReplicatedWithLeaderTerm;
        if (!isInstalled)
        {
            return null;
        }

        if (transferIndex != newestSnapshotIndex)
        {
            // The member has installed an older snapshot than this round's, so the round must not count as a success.
            Volatile.Write(ref olderInstalledIndex, transferIndex);
            return CreateResult(response.Term, HeartbeatResult.Rejected);
        }

        return CreateResult(response.Term, outcome);
    }

    private static Result<HeartbeatResult> CreateResult(long term, HeartbeatResult outcome) =>
        new() { Term = term, Value = outcome };
}
