using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Rerankers;

/// <summary>
/// Records the heartbeat of a reranker. Rejected with <see cref="RejectionReason.NotFound"/> when the reranker is
/// unknown.
/// </summary>
public sealed record RecordRerankerHeartbeat(ulong RerankerId, WorkerLoad Load) : Command
{
    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.FindReranker(RerankerId) is not { } reranker)
        {
            return CommandOutcome.Rejected(
                RejectionReason.NotFound,
                MessageCode.RerankerNotFound.With(RerankerId));
        }

        draft.Put(reranker with { Healthy = true, LastHeartbeatUnixMs = draft.ClockUnixMs, Load = Load.Clamp() });
        return CommandOutcome.Accepted(RerankerId);
    }
}
