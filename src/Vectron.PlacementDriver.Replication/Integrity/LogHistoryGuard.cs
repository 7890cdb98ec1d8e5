using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Integrity;

/// <summary>
/// Protects committed entries that the other nodes have lost, for example because one of them was reset to an older
/// copy of its data directory. The loss can show in two ways:
/// <list type="bullet">
/// <item>The leader's log contradicts such an entry. This node stays out of the cluster, even after a restart.</item>
/// <item>The leader sends a snapshot that might lack such entries. This node first backs up its log.</item>
/// </list>
/// </summary>
internal sealed class LogHistoryGuard
{
    private const string ConflictFileKind = "vectron-conflict";
    private const int ConflictFileVersion = 1;

    // Backups must leave room for the snapshots and the log of a working node.
    private const int ReservedSnapshotCount = 4;
    private const long ReservedLogBytes = 64 << 20;

    private readonly DataDirectory directory;
    private readonly SnapshotStore snapshots;
    private readonly RaftEngine engine;
    private readonly ElectionControl elections;
    private readonly AppendGate gate;
    private readonly TimeProvider time;
    private readonly ILogger logger;

    /// <summary>Creates an instance and subscribes it to the events of <paramref name="gate"/>.</summary>
    public LogHistoryGuard(
        DataDirectory directory, SnapshotStore snapshots, RaftEngine engine, ElectionControl elections, AppendGate gate, TimeProvider time, ILogger logger)
    {
        this.directory = directory;
        this.snapshots = snapshots;
        this.engine = engine;
        this.elections = elections;
        this.gate = gate;
        this.time = time;
        this.logger = logger;
        gate.ConflictFound += RecordConflictAndStepDown;
        gate.ReplacingHistory += BackUpHistoryOrRefuseSnapshot;
    }

    /// <summary>Why this node must not serve; empty if there is no conflict.</summary>
    public string ConflictReason => gate.Conflict?.Describe() ?? "";

    /// <summary>Reads the conflict that this node recorded before it restarted; null when there is none.</summary>
    /// <exception cref="DataDirectoryException">The record is damaged.</exception>
    public static HistoryConflict? ReadRecordedConflict(DataDirectory directory)
    {
        var path = directory.ConflictPath;
        if (!File.Exists(path))
        {
            return null;
        }

        try
        {
            return ChecksummedFile.Read(
                path, ConflictFileKind, ConflictFileVersion, StorageJson.Default.HistoryConflict);
        }
        catch (DataDirectoryException e)
        {
            throw new DataDirectoryException(
                $"{e.MessageWithoutAdvice}. This file recorded a conflict with the leader's history. Keep the data directory and run 'vectron-placementdriver salvage' to save its state", e);
        }
    }

    /// <summary>If a conflict was found, reports the conflict and keeps this node out of elections.</summary>
    public async Task StepDownOnConflictAsync()
    {
        if (gate.Conflict is null)
        {
            return;
        }

        ReplicationMetrics.Quarantines.Add(1);
        IntegrityLog.HistoryConflicts(logger, directory.Identity.NodeId, ConflictReason);
        try
        {
            await elections.StepDownPermanentlyAsync(engine.Lifetime);
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            // The node is stopping.
        }
    }

    private void RecordConflictAndStepDown(HistoryConflict conflict)
    {
        try
        {
            ChecksummedFile.Write(directory.ConflictPath, ConflictFileKind, ConflictFileVersion, conflict, StorageJson.Default.HistoryConflict);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            IntegrityLog.ConflictNotRecorded(logger, directory.ConflictPath, e.Message);
        }

        _ = StepDownOnConflictAsync();
    }

    private void BackUpHistoryOrRefuseSnapshot(SnapshotHeader header)
    {
        try
        {
            var log = engine.AuditTrail;
            var backupPath = DataDirectoryBackups.Create(directory, snapshots, log.LastCommittedEntryIndex);
            IntegrityLog.HistoryKeptAside(logger, header.SnapshotIndex, log.LastEntryIndex, backupPath);
            DeleteSurplusBackups(backupPath, snapshotBytes: header.Length);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The gate does not install the snapshot if this handler throws.
            var reason = $"the log cannot be backed up before the snapshot replaces it: {e.Message}";
            TransportLog.SnapshotNotTaken(logger, header.SnapshotIndex, reason);
            throw new RpcException(new Status(StatusCode.ResourceExhausted, reason));
        }
    }

    private void DeleteSurplusBackups(string newestBackupPath, long snapshotBytes)
    {
        var reservedBytes = (ReservedSnapshotCount * snapshotBytes) + ReservedLogBytes;
        var isDiskShort = !snapshots.HasRoomFor(reservedBytes);
        foreach (var surplusPath in DataDirectoryBackups.FindSurplus(newestBackupPath, time.GetUtcNow(), isDiskShort))
        {
            DurableFile.DeleteDirectory(surplusPath);
            IntegrityLog.ReplacedStateDeleted(logger, surplusPath);
        }
    }
}
