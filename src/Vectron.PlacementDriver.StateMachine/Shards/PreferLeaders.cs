using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;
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
                Prefer(draft, shard, preference.LeaderId);
            }
        }

        return CommandOutcome.Accepted();
    }

    /// <summary>
    /// Withdraws the preferences for a suspect worker. Each attempt to reach it holds a shard's writes.
    /// </summary>
    internal static void WithdrawAllFor(PlacementDraft draft, Worker worker)
    {
        if (draft.FeatureLevel < Level14.WithdrawnPreferences || draft.Freeze is not null)
        {
            return;
        }

        foreach (var id in worker.ShardIds)
        {
            if (draft.FindShard(id) is { } shard && shard.PreferredLeaderId == worker.Id)
            {
                Prefer(draft, shard, leaderId: 0);
            }
        }
    }

    private static void Prefer(PlacementDraft draft, Shard shard, ulong leaderId)
    {
        draft.Put(shard with { PreferredLeaderId = leaderId });
        draft.MarkHostListsChanged(shard, requiresAction: true);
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
