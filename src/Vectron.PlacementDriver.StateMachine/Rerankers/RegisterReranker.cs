using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Rerankers;

/// <summary>
/// Registers a reranker and marks it healthy. The outcome is the reranker's id, which is always the same for the same
/// gRPC address. A new reranker is rejected with <see cref="RejectionReason.LimitReached"/> if there are too many
/// rerankers; the limits are the same as for workers. A new reranker is also rejected during a restore or an
/// import, with <see cref="RejectionReason.FailedPrecondition"/>.
/// </summary>
public sealed record RegisterReranker(
    string GrpcAddress,
    ImmutableArray<string> Capabilities,
    WorkerResources Resources,
    WorkerLocation Location) : Command
{
    /// <inheritdoc/>
    public override string? Validate() =>
        AddressRule.Validate("reranker grpc_address", GrpcAddress)
        ?? WorkerRule.Validate("reranker", Capabilities, Resources, Location);

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        var reranker = draft.FindReranker(GrpcAddress);
        if (reranker is null)
        {
            if (FindRejectionOfNewReranker(draft) is { } rejection)
            {
                return rejection;
            }

            reranker = new Reranker { Id = draft.AllocateRerankerId(), GrpcAddress = GrpcAddress };
        }

        reranker = reranker with
        {
            Capabilities = [.. Capabilities.Distinct().Order(StringComparer.Ordinal)],
            Resources = Resources,
            Location = Location,
            Healthy = true,
            RegisteredUnixMs = draft.ClockUnixMs,
            LastHeartbeatUnixMs = draft.ClockUnixMs,
        };
        draft.Put(reranker);
        return CommandOutcome.Accepted(reranker.Id);
    }

    private CommandOutcome? FindRejectionOfNewReranker(PlacementDraft draft)
    {
        // A restore or import freezes the cluster. No id is assigned meanwhile, because the incoming data may use it.
        if (IsRestoringOrImporting(draft) && draft.Freeze is { } freeze)
        {
            return freeze.Reject(MessageCode.NoIdForReranker.With(GrpcAddress));
        }

        if (draft.RerankerCount >= draft.Settings.MaxWorkers)
        {
            return CommandOutcome.Rejected(
                RejectionReason.LimitReached,
                MessageCode.TooManyRerankers.With(draft.RerankerCount, draft.Settings.MaxWorkers));
        }

        return AnswerLimit.FindRefusalOfReranker(draft, GrpcAddress) is { } tooLongList
            ? CommandOutcome.Rejected(RejectionReason.LimitReached, tooLongList)
            : null;
    }

    private static bool IsRestoringOrImporting(PlacementDraft draft)
    {
        var isRestoring = draft.IncomingBackup is not null;
        var isImporting = draft.FeatureLevel >= Level7.EarlyRerankers && draft.Freeze?.Import is not null;
        return isRestoring || isImporting;
    }
}
