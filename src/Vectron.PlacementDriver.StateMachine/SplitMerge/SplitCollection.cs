using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.SplitMerge;

/// <summary>
/// Records that an operator wants each shard of a collection cut into equal parts. The planner starts the splits as
/// their conditions and the limits allow. A repeated request changes nothing.
/// </summary>
/// <param name="Name">The collection.</param>
/// <param name="Shards">The wanted number of shards, which is a multiple of today's.</param>
/// <param name="SkipsBackup">Whether the origins may be sealed without a backup that knows their successors.</param>
public sealed record SplitCollection(string Name, int Shards, bool SkipsBackup) : Command
{
    /// <summary>True if no estimate of the disks may refuse the split; otherwise null.</summary>
    public bool? IsForced { get; init; }

    /// <inheritdoc/>
    public override string? Validate() => Shards is < 1 or > ReshapeRule.MaxShardsPerCollection
        ? InvariantText.Of($"shards must be from 1 to {ReshapeRule.MaxShardsPerCollection}")
        : CollectionRule.ValidateCollectionName(Name);

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => IsForced is null ? Level13.GuardedSplits : Level14.SplitLimits;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.FindCollection(Name) is not { } collection)
        {
            return CommandOutcome.Rejected(RejectionReason.NotFound, CollectionRule.CreateNotFoundMessage(Name));
        }

        var shardIds = collection.Routes.ShardIds;
        if (Shards == (collection.Split?.Shards ?? shardIds.Length))
        {
            if (collection.Split is null && collection.ChosenShards != Shards)
            {
                draft.Put(collection with { ChosenShards = Shards });
            }
            else if (IsForced == true && collection.Split is { IsForced: null } waiting)
            {
                draft.Put(collection with { Split = waiting with { IsForced = true } });
            }

            return CommandOutcome.Accepted();
        }

        if (draft.Freeze is { } freeze)
        {
            return freeze.Reject(MessageCode.NothingReshaped.With());
        }

        if (FindRefusal(draft, collection) is { } refusal)
        {
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, refusal);
        }

        var request = new SplitRequest(Shards, Shards / shardIds.Length, shardIds, SkipsBackup) { IsForced = IsForced };
        draft.Put(collection with { Split = request, SplitFailure = null });
        var message = MessageCode.SplitRequested.With(Name, shardIds.Length, Shards);
        draft.AddHistoryEntry(HistorySubject.Collection, message, collection: Name);
        return CommandOutcome.Accepted();
    }

    // Only what would not pass by itself is refused. The request waits for moves, silent workers and scrubs.
    private CodedMessage? FindRefusal(PlacementDraft draft, Collection collection)
    {
        var origins = collection.Routes.ShardIds.Select(id => draft.FindShard(id)!).ToArray();
        if (collection.Split is not null || origins.Any(origin => origin.ReshapeId != 0))
        {
            return MessageCode.SplitUnderWay.With(Name);
        }

        if (Shards % origins.Length != 0)
        {
            return MessageCode.SplitNeedsMultiple.With(Name, origins.Length, Shards);
        }

        // The last origins still exist while their successors form.
        if (draft.ShardCount + Shards > draft.Settings.MaxShards)
        {
            return MessageCode.TooManyShards.With(draft.ShardCount, draft.Settings.MaxShards);
        }

        if (Array.Find(origins, origin => !origin.Bootstrapped) is { } unled)
        {
            return MessageCode.ShardNeverLed.With(unled.Id);
        }

        return SplitGuards.FindUnableWorkers(draft, origins)
            ?? origins.Select(origin => SplitGuards.FindDamage(draft, origin)).FirstOrDefault(each => each is not null)
            ?? SplitRoom.FindShortageOfRequest(draft, origins, Shards, IsForced == true)
            ?? FindFullList(new PlacementContext(draft), origins)
            ?? SplitGuards.FindUndeclaredFanOut(draft, collection);
    }

    private CodedMessage? FindFullList(PlacementContext context, Shard[] origins)
    {
        var parts = Shards / origins.Length;
        foreach (var (workerId, count) in origins.SelectMany(origin => origin.Replicas).CountBy(id => id))
        {
            var worker = context.State.FindWorker(workerId)!;
            if (!context.HasRoomInAssignmentList(worker, origins[0], count * parts))
            {
                return MessageCode.DeciderListFull.With(workerId, worker.Shards.Count);
            }
        }

        return null;
    }
}
