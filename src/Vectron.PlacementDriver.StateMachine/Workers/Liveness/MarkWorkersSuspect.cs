using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Workers.Liveness;

/// <summary>
/// Marks workers that have probably crashed as suspect. A worker is skipped if it is not serving, or if it has sent a
/// later heartbeat than the one that the command names.
/// </summary>
/// <remarks>
/// The command adds no history entries. A restart of the proxy in front of the driver makes many workers suspect at
/// once, and their entries would push all other events out of the bounded history.
/// </remarks>
public sealed record MarkWorkersSuspect(ImmutableArray<SilentWorker> Workers) : Command
{
    /// <summary>The most workers that a node puts into one command.</summary>
    public const int MaxWorkers = 4_096;

    /// <inheritdoc/>
    public override string? Validate() => Workers.IsDefault ? "the list of workers is missing" : null;

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => Level4.SuspectWorkers;

    /// <inheritdoc/>
    public override int EstimateBytes()
    {
        const int BytesPerWorker = 72;
        return base.EstimateBytes() + (BytesPerWorker * Workers.Length);
    }

    /// <summary>Whether the command would mark a worker.</summary>
    /// <param name="worker">The worker as it is now; null if it is not listed.</param>
    /// <param name="lastHeartbeatUnixMs">The worker's last heartbeat that the command's proposer has seen.</param>
    public static bool WouldMark(Worker? worker, long lastHeartbeatUnixMs)
    {
        if (worker is not { IsServing: true, IsSuspect: false })
        {
            return false;
        }

        var seenByProposerUnixMs = lastHeartbeatUnixMs;
        var hasSentLaterHeartbeat = worker.LastHeartbeatUnixMs > seenByProposerUnixMs;
        return !hasSentLaterHeartbeat;
    }

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        foreach (var (workerId, seenByProposerUnixMs) in Workers)
        {
            if (draft.FindWorker(workerId) is { } worker && WouldMark(worker, seenByProposerUnixMs))
            {
                draft.Put(worker with { Suspected = true });
                PreferLeaders.WithdrawAllFor(draft, worker);
            }
        }

        return CommandOutcome.Accepted();
    }
}
