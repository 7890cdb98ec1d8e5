using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

/// <summary>
/// Declares that a worker which has returned without <see cref="WorkerCapability.HasData"/> still has its data, so that
/// it may register again. See <see cref="MissingData"/>.
/// </summary>
/// <remarks>
/// Rejected with <see cref="RejectionReason.NotFound"/> for an unknown worker, and with
/// <see cref="RejectionReason.FailedPrecondition"/> for any other worker, so that a wrong id leaves none unguarded.
/// A freeze allows the command, because it ends only once the workers are back.
/// </remarks>
public sealed record DeclareDiskSound(ulong WorkerId) : Command
{
    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => Level12.GuardedDisks;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.FindWorker(WorkerId) is not { } worker)
        {
            return CommandOutcome.Rejected(RejectionReason.NotFound, WorkerRule.NotFound(WorkerId));
        }

        // A retired worker can reclaim its id only if the state still names its disk.
        var isGoneForGood = worker is { IsRetired: true, DataIncarnation: "" };
        if (!MissingData.IsRefusedForHasData(worker) || isGoneForGood)
        {
            return CommandOutcome.Rejected(
                RejectionReason.FailedPrecondition, MessageCode.DiskNotInQuestion.With(WorkerId));
        }

        var capabilities = worker.Capabilities.Remove(WorkerCapability.HasData);
        draft.Put(worker with { Capabilities = capabilities, ReturnedWithoutData = null });
        draft.AddHistoryEntry(HistorySubject.Worker, MessageCode.DiskDeclaredSound.With(WorkerId), WorkerId);
        return CommandOutcome.Accepted(WorkerId);
    }
}
