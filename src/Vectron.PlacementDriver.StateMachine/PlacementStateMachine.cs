using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine;

/// <summary>
/// The deterministic state machine: the only writer of <see cref="Current"/>. Given the same batches at the same
/// indexes in the same order, every instance reaches the same state, whatever its machine, culture or clock.
/// </summary>
/// <remarks>
/// Only one thread at a time may call <see cref="Apply"/> and <see cref="Restore"/>; any thread may read
/// <see cref="Current"/>. A bad command is rejected and never makes Apply throw.
/// </remarks>
public sealed class PlacementStateMachine
{
    private volatile PlacementSnapshot current = PlacementSnapshot.Empty;

    /// <summary>The state after the last applied entry.</summary>
    public PlacementSnapshot Current => current;

    /// <summary>
    /// What the last applied entry changed, apart from routine heartbeat data; null when a snapshot or a backup
    /// replaced the state. Only the thread that applies entries may read it.
    /// </summary>
    public StateChanges? LastChanges { get; private set; }

    /// <summary>Applies the commands of one log entry and publishes one new state for all of them.</summary>
    /// <param name="batch">The entry.</param>
    /// <param name="index">Its log index, greater than that of the last applied entry.</param>
    /// <returns>One outcome per proposal, in order.</returns>
    /// <exception cref="ArgumentOutOfRangeException">
    /// The entry was already applied. The caller lost track of the index, and continuing would make this node's state
    /// diverge.
    /// </exception>
    public ImmutableArray<CommandOutcome> Apply(CommandBatch batch, long index)
    {
        var before = current;
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(index, before.AppliedIndex);
        var draft = new PlacementDraft(before, batch.UnixMs);
        draft.Idempotency.RemoveExpired(draft.ClockUnixMs, draft.Settings);
        var outcomes = ImmutableArray.CreateBuilder<CommandOutcome>(batch.Proposals.Length);
        foreach (var proposal in batch.Proposals)
        {
            outcomes.Add(ExecuteIdempotently(proposal, draft));
        }

        var after = draft.ToSnapshot(index);
        LastChanges = draft.FindNonRoutineChanges(after);
        current = after;
        return outcomes.MoveToImmutable();
    }

    /// <summary>Replaces the state with a snapshot.</summary>
    public void Restore(PlacementSnapshot snapshot)
    {
        LastChanges = null;
        current = snapshot;
    }

    private static CommandOutcome ExecuteIdempotently(Proposal proposal, PlacementDraft draft)
    {
        if (proposal.Key is not { } key)
        {
            return Execute(proposal, draft);
        }

        if (key.Validate() is { } error)
        {
            return CommandOutcome.Rejected(RejectionReason.InvalidArgument, error);
        }

        if (draft.Idempotency.FindOutcome(key) is { } storedOutcome)
        {
            return storedOutcome;
        }

        // Every retry of an invalid command is invalid too, so its rejection need not be stored. Earlier levels must
        // still store it, because the stored outcomes have to be the same on old and new nodes.
        if (draft.FeatureLevel >= Level2.UnstoredInvalidCommands
            && proposal.Command.Validate() is { } commandError)
        {
            return CommandOutcome.Rejected(RejectionReason.InvalidArgument, commandError);
        }

        var outcome = Execute(proposal, draft);
        draft.Idempotency.Add(key, outcome, draft.ClockUnixMs, draft.Settings);
        return outcome;
    }

    private static CommandOutcome Execute(Proposal proposal, PlacementDraft draft)
    {
        var caller = Proposal.MayNameCaller(draft) ? proposal.By : null;
        var callerError = caller is null ? null : TextRule.ValidateRequired("caller", caller);
        if ((proposal.Command.Validate() ?? callerError) is { } error)
        {
            return CommandOutcome.Rejected(RejectionReason.InvalidArgument, error);
        }

        draft.Caller = caller;
        var outcome = proposal.Command.Apply(draft).ToStoredForm(draft.FeatureLevel);
        var hasChanged = draft.EndCommand();
        return caller is not null && outcome.IsAccepted ? outcome with { Changed = hasChanged } : outcome;
    }
}
