using DotNext.Net.Cluster.Consensus.Raft;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Platform.Connections;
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

    // The background transfer, and the index of its snapshot. The task's result is null if the transfer failed.
    private volatile Task<InstallSnapshotResponse?>? transfer;
    private long transferIndex;

    private long outdatedSnapshotIndex = NoIndex;

    /// <summary>Whether a transfer is running.</summary>
    public bool IsSending => transfer is { IsCompleted: false };

    /// <summary>
    /// The index of a snapshot that became outdated during its transfer; otherwise null. For example, the member has
    /// just installed snapshot 100, but the leader has meanwhile written snapshot 200. The next round should continue
    /// from 100, because the leader usually still has the entries that follow.
    /// </summary>
    public long? OutdatedSnapshotIndex
    {
        get
        {
            var index = Volatile.Read(ref outdatedSnapshotIndex);
            return index == NoIndex ? null : index;
        }
    }

    /// <summary>Resets <see cref="OutdatedSnapshotIndex"/>, once a round has used it.</summary>
    public void ForgetOutdatedSnapshot() => Volatile.Write(ref outdatedSnapshotIndex, NoIndex);

    /// <summary>Runs one replication round.</summary>
    /// <param name="round">The snapshot that the member needs.</param>
    /// <param name="cancellationToken">Cancels this round.</param>
    /// <param name="lifetimeToken">Cancels the background transfer.</param>
    public async Task<Result<HeartbeatResult>> SendAsync(
        Round round, CancellationToken cancellationToken, CancellationToken lifetimeToken)
    {
        ForgetOutdatedSnapshot();

        // Open the file before the probe, because an open file stays readable if a newer snapshot replaces it.
        var ownedFile = OpenIfTransferCanStart(round);
        try
        {
            var probe = await ProbeAsync(round, cancellationToken);
            var hasNewerTerm = probe.Term > round.Term;
            var hasSnapshot = probe.Value.Result is not HeartbeatResult.Rejected;
            if (hasNewerTerm || hasSnapshot)
            {
                return CreateResult(probe.Term, probe.Value.Result);
            }

            // An earlier round's transfer may have finished. If it has failed, this round tries again.
            var installation = ClearFinishedTransfer();
            if (installation is null)
            {
                if (ownedFile is not null)
                {
                    StartTransfer(ownedFile, round, lifetimeToken);
                    ownedFile = null; // The transfer now owns the file and closes it.
                }

                await WaitBrieflyForTransferAsync(cancellationToken);
                installation = ClearFinishedTransfer();
            }

            return installation is null
                ? CreateResult(probe.Term, HeartbeatResult.Rejected)
                : AcceptUnlessOutdated(installation.Value, round);
        }
        finally
        {
            ownedFile?.Dispose();
        }
    }

    // No transfer can start while another one runs, or once a newer snapshot has replaced the round's.
    private FileStream? OpenIfTransferCanStart(Round round) =>
        IsSending ? null : snapshots.OpenCurrent(round.SnapshotIndex);

    // The probe is an empty append right after the snapshot's last entry, and also serves as a heartbeat. The member
    // rejects it as long as it lacks that entry.
    private Task<Result<ReplicationStatus>> ProbeAsync(Round round, CancellationToken cancellationToken)
    {
        var emptyAppend = new AppendEntriesRequest
        {
            Term = round.Term,
            PrevIndex = round.SnapshotIndex,
            PrevTerm = round.SnapshotTerm,
            CommitIndex = round.SnapshotIndex,
        };
        return appendSender.SendProbeAsync(emptyAppend, cancellationToken);
    }

    // Forgets a finished transfer, even a failed one. Returns what it has installed on the member, if anything.
    private Installation? ClearFinishedTransfer()
    {
        if (transfer is not { IsCompletedSuccessfully: true } finishedTask)
        {
            return null;
        }

        transfer = null;
        if (finishedTask.GetAwaiter().GetResult() is not { } response)
        {
            return null;
        }

        var outcome = WireOutcome.FromWire(response.Outcome);
        var isInstalled = outcome is HeartbeatResult.Replicated or HeartbeatResult.ReplicatedWithLeaderTerm;
        return isInstalled ? new Installation(transferIndex, response.Term, outcome) : null;
    }

    private void StartTransfer(FileStream file, Round round, CancellationToken lifetimeToken)
    {
        var header = new SnapshotHeader
        {
            Term = round.Term,
            SnapshotIndex = round.SnapshotIndex,
            SnapshotTerm = round.SnapshotTerm,
            Length = file.Length,
            ConfigurationVersion = round.MemberListVersion,
            Configuration = ByteString.CopyFrom(round.MemberList),
        };
        TransportLog.SnapshotSending(logger, round.SnapshotIndex, peer.NodeId, file.Length);
        transferIndex = round.SnapshotIndex;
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
            var reason = e is RpcException rpc ? ConnectionErrors.GetPlainDetail(rpc) : e.Message;
            TransportLog.SnapshotNotSent(logger, header.SnapshotIndex, peer.NodeId, reason);
            if (e is RpcException { StatusCode: StatusCode.ResourceExhausted })
            {
                // The member's disk is full. Without a pause, the next round would fail at once for the same reason.
                await Task.Delay(DiskFullRetryDelay, lifetimeToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            return null;
        }
    }

    // The wait lets a small snapshot finish within one round.
    private Task WaitBrieflyForTransferAsync(CancellationToken cancellationToken) =>
        transfer is { } runningTransfer
            ? Task.WhenAny(runningTransfer, Task.Delay(timings.SnapshotWaitTime, cancellationToken))
            : Task.CompletedTask;

    // An outdated snapshot is no success for this round, but the next round can continue from its index.
    private Result<HeartbeatResult> AcceptUnlessOutdated(Installation installation, Round round)
    {
        var isOutdated = installation.SnapshotIndex != round.SnapshotIndex;
        if (isOutdated)
        {
            Volatile.Write(ref outdatedSnapshotIndex, installation.SnapshotIndex);
            return CreateResult(installation.MemberTerm, HeartbeatResult.Rejected);
        }

        return CreateResult(installation.MemberTerm, installation.Outcome);
    }

    private static Result<HeartbeatResult> CreateResult(long term, HeartbeatResult outcome) =>
        new() { Term = term, Value = outcome };

    /// <summary>What DotNext wants to send in one replication round.</summary>
    /// <param name="Term">The leader's term.</param>
    /// <param name="SnapshotIndex">The log index of the snapshot's last entry.</param>
    /// <param name="SnapshotTerm">The term of that entry.</param>
    /// <param name="MemberList">The member list's bytes.</param>
    /// <param name="MemberListVersion">The member list's version.</param>
    public readonly record struct Round(
        long Term, long SnapshotIndex, long SnapshotTerm, byte[] MemberList, long MemberListVersion);

    private readonly record struct Installation(long SnapshotIndex, long MemberTerm, HeartbeatResult Outcome);
}
