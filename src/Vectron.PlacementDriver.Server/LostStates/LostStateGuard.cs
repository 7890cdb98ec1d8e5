using Grpc.Core;
using Vectron.PlacementDriver.GrpcServing;
using Vectron.PlacementDriver.Planning.Restoring;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Rpc.Workers;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Server.LostStates;

/// <summary>Runs before a worker's call, and gives the state machine what it needs to recognize a lost state.</summary>
internal sealed partial class LostStateGuard(
    IReplicationHost replication, OldBackupFinder backups, DeadlineTokens deadlines,
    PlacementDriverOptions options, ClientRefusalTracker refusals, ILogger<LostStateGuard> logger)
{
    private static readonly TimeSpan MaxScanAge = TimeSpan.FromSeconds(1);

    /// <summary>Records an earlier cluster's backup of the worker, and reports the refusal of a used disk.</summary>
    public async Task CheckAsync(RegisterWorker registration, ServerCallContext call)
    {
        if (options.BackupDirectory is not null && LostState.IsPossible(replication.Current))
        {
            await RecordOldBackupAsync(registration.RaftAddress, call);
        }

        if (!registration.Capabilities.Contains(WorkerCapability.HasData))
        {
            return;
        }

        var state = await ReadAsync(call);
        if (registration.RejectUnknownDisk(state) is not { } rejection)
        {
            return;
        }

        // The state machine refuses the worker itself, and records that.
        Log.Refused(logger, rejection.Message);
        refusals.RecordUnknownDisk(registration.RaftAddress);
    }

    /// <summary>
    /// Passes on the shards in a heartbeat that is denied, because its id belongs to another worker. A new cluster may
    /// have given away the id of a worker that still runs.
    /// </summary>
    public async Task RecordDeniedAsync(HeartbeatRequest heartbeat, ServerCallContext call)
    {
        if (LostState.IsPossible(replication.Current))
        {
            // No worker has the id 0, so the heartbeat can only count as a sign.
            await ProposeAsync(WorkerRequests.ToCommand(heartbeat) with { WorkerId = 0 }, call);
        }
    }

    // If the scan is too slow, LostStateMonitor records the backup later.
    private async Task RecordOldBackupAsync(string raftAddress, ServerCallContext call)
    {
        var state = await ReadAsync(call);
        if (!LostState.IsPossible(state))
        {
            return;
        }

        if (!await deadlines.WaitBrieflyAsync(backups.ScanAsync(MaxScanAge), call))
        {
            backups.ReportSlowScan();
        }

        if (backups.PlanRecord(state, [raftAddress]) is { } record)
        {
            await ProposeAsync(record, call);
        }
    }

    private ValueTask<PlacementSnapshot> ReadAsync(ServerCallContext call) =>
        replication.ReadAsync(CallDeadline.Of(call), deadlines.GetToken(call));

    // The call's idempotency key belongs to the call's own command.
    private Task<CommittedCommand> ProposeAsync(Command command, ServerCallContext call) =>
        replication.ProposeAsync(command, key: null, CallDeadline.Of(call), deadlines.GetToken(call));

    private static partial class Log
    {
        [LoggerMessage(3264, LogLevel.Error, "A worker is refused: {Refusal}")]
        public static partial void Refused(ILogger logger, string refusal);
    }
}
