using System.Text.Json.Serialization;
using Vectron.PlacementDriver.Domain.Access;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Freezing;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Peers;
using Vectron.PlacementDriver.Domain.Rerankers;
using Vectron.PlacementDriver.Domain.Restoring;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.SplitMerge;
using Vectron.PlacementDriver.Domain.Takeover;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Domain.Workers.Liveness;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain;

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
[JsonDerivedType(typeof(MarkCopies), "markCopies")]
[JsonDerivedType(typeof(ConfirmCopies), "confirmCopies")]
[JsonDerivedType(typeof(RecordScrub), "recordScrub")]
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
[JsonDerivedType(typeof(AdvanceClock), "advanceClock")]
[JsonDerivedType(typeof(History.RecordMemberChange), "recordMemberChange")]
[JsonDerivedType(typeof(PauseScheduling), "pauseScheduling")]
[JsonDerivedType(typeof(ResumeScheduling), "resumeScheduling")]
[JsonDerivedType(typeof(StartMoves), "startMoves")]
[JsonDerivedType(typeof(MoveReplica), "moveReplica")]
[JsonDerivedType(typeof(CancelMove), "cancelMove")]
[JsonDerivedType(typeof(ReviewMoves), "reviewMoves")]
[JsonDerivedType(typeof(ReplaceUnledShards), "replaceUnledShards")]
[JsonDerivedType(typeof(PreferLeaders), "preferLeaders")]
[JsonDerivedType(typeof(StartReshapes), "startReshapes")]
[JsonDerivedType(typeof(ReviewReshapes), "reviewReshapes")]
[JsonDerivedType(typeof(CreateCollection), "createCollection")]
[JsonDerivedType(typeof(DeleteCollection), "deleteCollection")]
[JsonDerivedType(typeof(SetCollectionPlacement), "setCollectionPlacement")]
[JsonDerivedType(typeof(SetDeleteProtection), "setDeleteProtection")]
[JsonDerivedType(typeof(RevokeName), "revokeName")]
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
