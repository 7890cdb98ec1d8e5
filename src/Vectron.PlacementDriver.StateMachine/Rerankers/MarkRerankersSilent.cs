using System.Collections.Immutable;

namespace Vectron.PlacementDriver.StateMachine.Rerankers;

/// <summary>
/// Marks silent rerankers as unhealthy, and removes those that have been silent long enough to be forgotten. A
/// reranker that has sent a heartbeat since the command was created is skipped.
/// </summary>
public sealed record MarkRerankersSilent(ImmutableArray<SilentReranker> Rerankers) : Command
{
    /// <inheritdoc/>
    public override string? Validate() => Rerankers.IsDefault ? "the list of rerankers is missing" : null;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        foreach (var (rerankerId, lastHeartbeatUnixMs) in Rerankers)
        {
            if (draft.FindReranker(rerankerId) is not { } reranker)
            {
                continue;
            }

            var hasNewerHeartbeat = reranker.LastHeartbeatUnixMs != lastHeartbeatUnixMs;
            if (hasNewerHeartbeat)
            {
                continue;
            }

            var silentMs = draft.ClockUnixMs - lastHeartbeatUnixMs;
            if (silentMs >= draft.Settings.EffectiveForgottenAfterMs)
            {
                draft.RemoveReranker(reranker);
            }
            else if (reranker.Healthy && silentMs >= draft.Settings.UnhealthyAfterMs)
            {
                draft.Put(reranker with { Healthy = false });
            }
        }

        return CommandOutcome.Accepted();
    }
}
