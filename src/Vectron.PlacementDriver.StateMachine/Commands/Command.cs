using System.Text.Json.Serialization;
using Vectron.PlacementDriver.StateMachine.Access;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Peers;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.Rerankers;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Takeover;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Commands;

/// <summary>
/// A request to change the cluster's state. Commands are replicated as JSON, and every node applies them in the same
/// order. The effect of a command depends only on the state, the command, and the timestamp of the command's batch.
/// </summary>
/// <remarks>The names below are persisted in every log: never rename or reuse one.</remarks>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "type")]
[JsonDerivedType(typeof(InitializeCluster), "initializeCluster")]
[JsonDerivedType(typeof(RaiseFeatureLevel), "raiseFeatureLevel")]
[JsonDerivedType(typeof(UpdateSettings), "updateSettings")]
[JsonDerivedType(typeof(RegisterPeer), "registerPeer")]
[JsonDerivedType(typeof(RegisterWorker), "registerWorker")]
[JsonDerivedType(typeof(RecordHeartbeat), "recordHeartbeat")]
[JsonDerivedType(typeof(RecordSteadyBeats), "recordSteadyBeats")]
[JsonDerivedType(typeof(MarkWorkersSuspect), "markWorkersSuspect")]
[JsonDerivedType(typeof(MarkWorkersUnhealthy), "markWorkersUnhealthy")]
[JsonDerivedType(typeof(MarkWorkersDown), "markWorkersDown")]
[JsonDerivedType(typeof(MarkHungReplicas), "markHungReplicas")]
[JsonDerivedType(typeof(ForgetWorkers), "forgetWorkers")]
[JsonDerivedType(typeof(DrainWorker), "drainWorker")]
[JsonDerivedType(typeof(UndrainWorker), "undrainWorker")]
[JsonDerivedType(typeof(SetWorkerMaintenance), "setWorkerMaintenance")]
[JsonDerivedType(typeof(RemoveWorker), "removeWorker")]
[JsonDerivedType(typeof(DeclareDiskLost), "declareDiskLost")]
[JsonDerivedType(typeof(DeclareDiskSound), "declareDiskSound")]
[JsonDerivedType(typeof(DecommissionWorkers), "decommissionWorkers")]
[JsonDerivedType(typeof(RetireDrainedWorkers), "retireDrainedWorkers")]
[JsonDerivedType(typeof(MarkCopies), "markCopies")]
[JsonDerivedType(typeof(ConfirmCopies), "confirmCopies")]
[JsonDerivedType(typeof(RecordScrub), "recordScrub")]
[JsonDerivedType(typeof(Repairs.RequestRepairs), "requestRepairs")]
[JsonDerivedType(typeof(RegisterReranker), "registerReranker")]
[JsonDerivedType(typeof(RecordRerankerHeartbeat), "recordRerankerHeartbeat")]
[JsonDerivedType(typeof(MarkRerankersSilent), "markRerankersSilent")]
[JsonDerivedType(typeof(ImportCluster), "importCluster")]
[JsonDerivedType(typeof(DeclareRestore), "declareRestore")]
[JsonDerivedType(typeof(LeaveFreeze), "leaveFreeze")]
[JsonDerivedType(typeof(BeginRestore), "beginRestore")]
[JsonDerivedType(typeof(AddRestorePart), "addRestorePart")]
[JsonDerivedType(typeof(FinishRestore), "finishRestore")]
[JsonDerivedType(typeof(AbandonRestore), "abandonRestore")]
[JsonDerivedType(typeof(RecordOldBackup), "recordOldBackup")]
[JsonDerivedType(typeof(RecordNewerBackup), "recordNewerBackup")]
[JsonDerivedType(typeof(SkipIdsAfterRestart), "skipIdsAfterRestart")]
[JsonDerivedType(typeof(AdvanceClock), "advanceClock")]
[JsonDerivedType(typeof(History.RecordMemberChange), "recordMemberChange")]
[JsonDerivedType(typeof(History.RecordLeader), "recordLeader")]
[JsonDerivedType(typeof(History.RecordOutage), "recordOutage")]
[JsonDerivedType(typeof(PauseScheduling), "pauseScheduling")]
[JsonDerivedType(typeof(ResumeScheduling), "resumeScheduling")]
[JsonDerivedType(typeof(StartMoves), "startMoves")]
[JsonDerivedType(typeof(MoveReplica), "moveReplica")]
[JsonDerivedType(typeof(CancelMove), "cancelMove")]
[JsonDerivedType(typeof(ReviewMoves), "reviewMoves")]
[JsonDerivedType(typeof(ReplaceUnledShards), "replaceUnledShards")]
[JsonDerivedType(typeof(PreferLeaders), "preferLeaders")]
[JsonDerivedType(typeof(StartReshapes), "startReshapes")]
[JsonDerivedType(typeof(SplitCollection), "splitCollection")]
[JsonDerivedType(typeof(CancelSplit), "cancelSplit")]
[JsonDerivedType(typeof(RecordReshapeBackup), "recordReshapeBackup")]
[JsonDerivedType(typeof(RecordComparedCounts), "recordComparedCounts")]
[JsonDerivedType(typeof(ReviewReshapes), "reviewReshapes")]
[JsonDerivedType(typeof(CreateCollection), "createCollection")]
[JsonDerivedType(typeof(DeleteCollection), "deleteCollection")]
[JsonDerivedType(typeof(SetCollectionPlacement), "setCollectionPlacement")]
[JsonDerivedType(typeof(SetDeleteProtection), "setDeleteProtection")]
[JsonDerivedType(typeof(RevokeName), "revokeName")]
[JsonDerivedType(typeof(AdmitName), "admitName")]
[JsonDerivedType(typeof(AdoptRevocations), "adoptRevocations")]
[JsonDerivedType(typeof(SetWorkerPool), "setWorkerPool")]
public abstract record Command
{
    /// <summary>
    /// Validates the command's own values, independent of the state. The state machine rejects an invalid command with
    /// <see cref="RejectionReason.InvalidArgument"/>. Calling this method before proposing the command avoids wasting a
    /// log entry on it.
    /// </summary>
    /// <returns>An error message that names the field, its value and the limit; null when valid.</returns>
    public virtual string? Validate() => null;

    /// <summary>
    /// Whether the command has low priority, and so is among the first to be rejected under overload. False for
    /// heartbeats and for commands that the cluster's recovery depends on.
    /// </summary>
    public virtual bool IsLowPriority() => false;

    /// <summary>Whether the command may give out shard ids, and so needs <see cref="SkipIdsAfterRestart"/>.</summary>
    public virtual bool MayCreateShards() => false;

    /// <summary>
    /// The lowest feature level at which the command may be proposed with its current values. Nodes below that level
    /// cannot read the command.
    /// </summary>
    public virtual int GetRequiredFeatureLevel() => FeatureLevels.First;

    /// <summary>Returns a rejection if the state's feature level is too low for this command; otherwise null.</summary>
    public CommandOutcome? CheckFeatureLevel(PlacementSnapshot state)
    {
        var requiredLevel = GetRequiredFeatureLevel();
        if (requiredLevel <= state.FeatureLevel)
        {
            return null;
        }

        // The command that raises the level must be allowed before the cluster has reached that level.
        if (this is RaiseFeatureLevel)
        {
            return null;
        }

        var message = MessageCode.FeatureLevelTooLow.With(requiredLevel, state.FeatureLevel);
        return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, message);
    }

    /// <summary>
    /// Estimates the command's size in a log entry, erring on the high side. Large commands override this.
    /// </summary>
    public virtual int EstimateBytes() => 256;

    /// <summary>
    /// Applies a command that has passed validation. If this method rejects the command, it must leave the draft
    /// unchanged. It must never throw.
    /// </summary>
    internal abstract CommandOutcome Apply(PlacementDraft draft);
}
