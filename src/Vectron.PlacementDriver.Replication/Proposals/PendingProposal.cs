using System.Diagnostics;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Replication.Proposals;

/// <summary>
/// A proposal whose caller is waiting. It completes once, with an outcome, a failure or a cancellation.
/// </summary>
internal sealed class PendingProposal : IDisposable
{
    // Continuations run on the thread pool, because the thread that applies the log must not run caller code.
    private readonly TaskCompletionSource<AppliedProposal> completion =
        new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenRegistration registration;

    public PendingProposal(Proposal proposal, long enqueuedTimestamp, CancellationToken cancellationToken)
    {
        Proposal = proposal;
        EstimatedBytes = proposal.Command.EstimateBytes();
        EnqueuedTimestamp = enqueuedTimestamp;
        registration = cancellationToken.UnsafeRegister(OnCallerCancelled, state: this);
    }

    public Proposal Proposal { get; }

    /// <summary>The proposal's approximate size in a log entry.</summary>
    public int EstimatedBytes { get; }

    /// <summary>The proposal's <see cref="ApplyCost"/>.</summary>
    public long Cost { get; init; }

    /// <summary>
    /// Whether the proposal is a worker's heartbeat. Only a heartbeat may be held back, because its worker keeps
    /// serving in the meantime.
    /// </summary>
    public bool IsWorkerHeartbeat => Proposal.Command is RecordHeartbeat;

    /// <summary>When the proposal was queued, as a <see cref="TimeProvider"/> timestamp.</summary>
    public long EnqueuedTimestamp { get; }

    /// <summary>The UTC time at which the caller stops waiting.</summary>
    public DateTime Deadline { get; init; } = DateTime.MaxValue;

    /// <summary>The trace span of the write; null when it is not traced.</summary>
    public Activity? TraceSpan { get; init; }

    public bool IsCompleted => completion.Task.IsCompleted;

    public Task<AppliedProposal> Completion => completion.Task;

    public void Complete(AppliedProposal applied) => completion.TrySetResult(applied);

    public void Fail(ReplicationException failure) => completion.TrySetException(failure);

    public void Dispose() => registration.Dispose();

    private static void OnCallerCancelled(object? state, CancellationToken cancellationToken)
    {
        var pending = (PendingProposal)state!;
        _ = pending.completion.TrySetCanceled(cancellationToken);
    }
}
