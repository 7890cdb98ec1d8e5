using System.Collections.Immutable;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.SplitMerge;

/// <summary>The state changes of a split or merge. Callers must check that a step is allowed.</summary>
internal static class ReshapeSteps
{
    // Calls wait under a seal. Workers without change 17 need up to four heartbeats to end it.
    private const long MaxSealMs = 20_000;

    /// <summary>Creates the successors (the new shards). They are placed on the same workers as one origin.</summary>
    public static void Begin(PlacementDraft draft, ReshapeStart start, bool awaitsBackup)
    {
        ImmutableArray<Shard> origins = [.. start.Origins.Select(id => draft.FindShard(id)!)];
        var successorIds = CreateSuccessors(draft, start, origins);
        var reshape = new ShardReshape
        {
            Id = origins[0].Id,
            Kind = start.Kind,
            Phase = ReshapePhase.Copying,
            Collection = origins[0].Collection,
            Origins = start.Origins,
            Successors = successorIds,
            Reason = draft.ToStoredForm(start.Reason),
            StartedUnixMs = draft.ClockUnixMs,
            PhaseSinceUnixMs = draft.ClockUnixMs,
            DeadlineUnixMs = draft.ClockUnixMs + draft.Settings.ReshapePatienceMs,
            AwaitsBackup = awaitsBackup ? true : null,
            EmptyAtIndex = ZeroCounts.FindIndexIfEmpty(draft, origins),
            Traces = draft.FeatureLevel >= Level13.GuardedSplits
                ? ReshapeTraces.Of(origins[0], draft.FindShard(successorIds[0])!)
                : null,
        };
        draft.Put(reshape);
        foreach (var origin in origins)
        {
            // Clearing the preferred leader cancels a leadership transfer, which the workers must act on.
            var hadPreferredLeader = origin.PreferredLeaderId != 0;
            draft.Put(origin with { ReshapeId = reshape.Id, PreferredLeaderId = 0 });
            draft.MarkHostListsChanged(origin, requiresAction: hadPreferredLeader);
        }

        AddHistoryEntry(draft, reshape, MessageCode.ReshapeBegun.With(ReshapeName.Of(reshape), start.Reason));
    }

    /// <summary>Stops writes to the origins.</summary>
    public static void Seal(PlacementDraft draft, ShardReshape reshape)
    {
        var timeoutMs = MoveLimits.GetPhaseTimeoutMs(draft, attempts: 0);
        if (draft.FeatureLevel >= Level14.ShortSeals)
        {
            timeoutMs = Math.Min(timeoutMs, MaxSealMs);
        }

        draft.Put(reshape with
        {
            Phase = ReshapePhase.Sealing,
            PhaseSinceUnixMs = draft.ClockUnixMs,
            DeadlineUnixMs = draft.ClockUnixMs + timeoutMs,
            Paces = null,
            // Ready lists the successors that have finished the current phase, so it starts empty again.
            Ready = [],
        });
        foreach (var id in reshape.Origins)
        {
            var origin = draft.FindShard(id)!;

            // Gateways keep getting the old epoch until the origin's leader has reported the new epoch.
            var oldMembership = new Membership(origin.RouteEpoch, origin.RouteReplicas);
            PutAndNotify(draft, origin with { Epoch = origin.Epoch + 1, Sealed = true, Published = oldMembership });
        }
    }

    /// <summary>
    /// Switches the routes to the successors. The origins are then retired in the same way as the shards of a deleted
    /// collection.
    /// </summary>
    public static void Complete(PlacementDraft draft, ShardReshape reshape)
    {
        var collection = draft.FindCollection(reshape.Collection)!;
        draft.RemoveReshape(reshape.Id);
        foreach (var id in reshape.Successors)
        {
            var successor = draft.FindShard(id)!;
            PutAndNotify(draft, successor with
            {
                Origins = [],
                ReshapeId = 0,
                ReplicationFactor = collection.ReplicationFactor,
            });
        }

        var otherShardIds = collection.Routes.ShardIds.Where(id => !reshape.Origins.Contains(id));
        var routedShardIds = otherShardIds.Concat(reshape.Successors);
        var routes = RouteTable.Create(routedShardIds.Select(id => (id, draft.FindShard(id)!.Range)));
        draft.Put(WithProgressOfRequest(collection with { Routes = routes }, reshape));
        foreach (var id in reshape.Origins)
        {
            var origin = draft.FindShard(id)!;

            // A restored state may have missed the seal, and its next list must not lift it.
            var isSealed = origin.Sealed || CompletedReshapes.MayHaveTakenWrites(reshape);
            var replaced = origin with { ReshapeId = 0, Published = Shard.PublishCurrent, Sealed = isSealed };
            ShardRetirement.Start(draft, replaced);
        }

        var elapsedSeconds = (draft.ClockUnixMs - reshape.StartedUnixMs) / 1_000;
        AddHistoryEntry(draft, reshape, MessageCode.ReshapeCompleted.With(ReshapeName.Of(reshape), elapsedSeconds));
    }

    /// <summary>
    /// Removes the reshape and retires its successors, which no route uses yet. This is the only step needed to cancel
    /// a reshape whose collection is being deleted.
    /// </summary>
    public static void RemoveWithSuccessors(PlacementDraft draft, ShardReshape reshape)
    {
        draft.RemoveReshape(reshape.Id);
        foreach (var id in reshape.Successors)
        {
            // The successor keeps its Origins, or a worker that starts it late would mistake it for an ordinary shard.
            ShardRetirement.Start(draft, draft.FindShard(id)! with { ReshapeId = 0 });
        }
    }

    /// <summary>Removes the reshape, retires the successors, and lets the origins continue as before.</summary>
    public static void Abort(PlacementDraft draft, ShardReshape reshape, CodedMessage abortReason)
    {
        RemoveWithSuccessors(draft, reshape);
        foreach (var id in reshape.Origins)
        {
            var origin = draft.FindShard(id)!;
            PutAndNotify(draft, origin with
            {
                // Unsealing raises the epoch too. Unlike in Seal, gateways get the new epoch at once.
                Epoch = origin.Sealed ? origin.Epoch + 1 : origin.Epoch,
                Published = Shard.PublishCurrent,
                Sealed = false,
                ReshapeId = 0,
                ReshapeFailedUnixMs = draft.ClockUnixMs,
            });
        }

        AddHistoryEntry(draft, reshape, MessageCode.ReshapeGivenUp.With(ReshapeName.Of(reshape), abortReason));
        if (SplitRequest.Find(draft, reshape.Id) is not null)
        {
            CallOffRequest(draft, reshape.Collection, abortReason);
        }
    }

    /// <summary>Ends an operator's request, so that no further shard is split for it.</summary>
    public static void CallOffRequest(PlacementDraft draft, string name, CodedMessage cause)
    {
        draft.Put(draft.FindCollection(name)! with { Split = null, SplitFailure = cause });
        var message = MessageCode.SplitCalledOff.With(name, cause);
        draft.AddHistoryEntry(HistorySubject.Collection, message, collection: name);
    }

    // The chosen number follows each step, so that no merge undoes a request that is called off later.
    private static Collection WithProgressOfRequest(Collection collection, ShardReshape reshape)
    {
        if (collection.Split is not { } request)
        {
            return collection;
        }

        var remainingIds = request.Origins.Remove(reshape.Id);
        return collection with
        {
            ChosenShards = collection.Routes.ShardIds.Length,
            Split = remainingIds.IsEmpty ? null : request with { Origins = remainingIds },
        };
    }

    // Stores the successors, and returns their ids.
    private static ImmutableArray<ulong> CreateSuccessors(
        PlacementDraft draft, ReshapeStart start, ImmutableArray<Shard> origins)
    {
        // HostsOfId is the id of the origin whose workers will host the successors.
        var hostingOrigin = draft.FindShard(start.HostsOfId)!;
        var ranges = GetSuccessorRanges(origins, ReshapeRule.CountSuccessors(draft, start));
        var successorIds = ImmutableArray.CreateBuilder<ulong>(ranges.Length);
        for (var i = 0; i < ranges.Length; i++)
        {
            // A group's first replica tends to become its leader, so each successor gets a different first replica.
            var hosts = Rotate(hostingOrigin.Replicas, offset: i);
            var successor = CreateSuccessor(draft, start, origins[0], ranges[i], hosts);
            PutAndNotify(draft, successor);
            successorIds.Add(successor.Id);
        }

        return successorIds.MoveToImmutable();
    }

    // If the keys cannot be shared evenly, the parts differ by one key.
    private static ImmutableArray<KeyRange> GetSuccessorRanges(ImmutableArray<Shard> origins, int parts)
    {
        var start = origins[0].Range.Start;
        var keyCount = (UInt128)origins[^1].Range.End - start + 1;
        return [.. Enumerable.Range(0, parts).Select(GetRange)];

        KeyRange GetRange(int part) => new((ulong)GetStart(part), (ulong)(GetStart(part + 1) - 1));
        UInt128 GetStart(int part) => start + (((keyCount * (uint)part) + (uint)parts - 1) / (uint)parts);
    }

    private static ImmutableArray<ulong> Rotate(ImmutableArray<ulong> hosts, int offset)
    {
        var firstIndex = offset % hosts.Length;
        return [.. hosts.Skip(firstIndex), .. hosts.Take(firstIndex)];
    }

    private static Shard CreateSuccessor(
        PlacementDraft draft, ReshapeStart start, Shard firstOrigin, KeyRange range, ImmutableArray<ulong> hosts)
    {
        return new Shard
        {
            Id = draft.AllocateShardId(),
            Collection = firstOrigin.Collection,
            Dimension = firstOrigin.Dimension,
            Distance = firstOrigin.Distance,
            Range = range,
            SearchCopies = draft.CopyRules.SearchCopiesOfSuccessor,
            Epoch = 1,
            ReplicationFactor = firstOrigin.ReplicationFactor,
            Replicas = hosts,
            BootstrapMembers = hosts,
            PlacementReason = draft.ToStoredForm(start.Reason),
            Origins = start.Origins,
            // A reshape has the id of its first origin.
            ReshapeId = firstOrigin.Id,
        };
    }

    private static void PutAndNotify(PlacementDraft draft, Shard shard)
    {
        draft.Put(shard);
        draft.MarkHostListsChanged(shard, requiresAction: true);
    }

    private static void AddHistoryEntry(PlacementDraft draft, ShardReshape reshape, CodedMessage text) =>
        draft.AddHistoryEntry(HistorySubject.Move, text, shardId: reshape.Id, collection: reshape.Collection);
}
