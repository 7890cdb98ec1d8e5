using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Shards;

/// <summary>
/// Requests leader transfers. Each request reaches the workers as part of the shard's assignment. A request is skipped
/// if it is no longer valid, or if the shard's leader does not support <see cref="WorkerCapability.LeaderTransfer"/>.
/// While the cluster is frozen, the whole command is rejected with <see cref="RejectionReason.FailedPrecondition"/>.
/// </summary>
/// <param name="Preferences">The requests.</param>
public sealed record PreferLeaders(ImmutableArray<LeaderPreference> Preferences) : Command
{
    /// <inheritdoc/>
    public override string? Validate() => Preferences.IsDefault ? "the list of preferences is missing" : null;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.Freeze is { } freeze)
        {
            return freeze.Reject(MessageCode.LeadersNotMoved.With());
        }

        foreach (var preference in Preferences)
        {
            var shard = draft.FindShard(preference.ShardId);
            if (shard is null || shard.Retiring || shard.IsMoving)
            {
                continue;
            }

            var isOutdated = shard.Epoch != preference.Epoch;
            var changesNothing = shard.PreferredLeaderId == preference.LeaderId;
            if (isOutdated || changesNothing)
            {
                continue;
            }

            var withdrawsRequest = preference.LeaderId == 0;
            if (withdrawsRequest || CanTransferTo(draft, shard, preference.LeaderId))
            {
                draft.Put(shard with { PreferredLeaderId = preference.LeaderId });
                draft.MarkHostListsChanged(shard, requiresAction: true);
            }
        }

        return CommandOutcome.Accepted();
    }

    private static bool CanTransferTo(PlacementDraft draft, Shard shard, ulong newLeaderId)
    {
        var isFollower = newLeaderId != shard.LeaderId && shard.Replicas.Contains(newLeaderId);
        if (!isFollower || shard.LearnerId == newLeaderId)
        {
            return false;
        }

        var currentLeader = draft.FindWorker(shard.LeaderId);
        return currentLeader is not null && currentLeader.Capabilities.Contains(WorkerCapability.LeaderTransfer);
    }
}
