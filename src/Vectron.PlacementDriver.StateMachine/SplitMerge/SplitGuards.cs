using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.SplitMerge;

/// <summary>
/// What a split or merge needs from <see cref="Upgrades.Level13.GuardedSplits"/> on. Each successor copies from
/// one replica, and the origin is then deleted. So a loss that nobody has noticed would become final.
/// </summary>
internal static class SplitGuards
{
    /// <summary>How long a scrub counts. The counts at the seal guard against what happens after it.</summary>
    public const long ScrubLifetimeMs = 300_000;

    /// <summary>Explains why existing origins may not be split or merged now; null if they may.</summary>
    public static CodedMessage? FindObstacle(IPlacementState state, ReshapeStart start)
    {
        var origins = start.Origins.Select(id => state.FindShard(id)!).ToArray();
        var collection = state.FindCollection(origins[0].Collection)!;
        if (collection.Split is not null && (start.Kind == ReshapeKind.Merge || !IsRequested(state, start)))
        {
            return MessageCode.SplitUnderWay.With(collection.Name);
        }

        if (!origins[0].Replicas.Order().SequenceEqual(origins[^1].Replicas.Order()))
        {
            return MessageCode.MergeNeedsSameWorkers.With(origins[0].Id, origins[^1].Id);
        }

        if (state.ShardCount + ReshapeRule.CountSuccessors(state, start) > state.Settings.MaxShards)
        {
            return MessageCode.TooManyShards.With(state.ShardCount, state.Settings.MaxShards);
        }

        // The scrub comes last, so that none is asked for while something else is in the way.
        return FindUnableWorkers(state, origins)
            ?? FindUndeclaredFanOut(state, collection)
            ?? SplitRoom.FindShortageAtStart(state, start, origins)
            ?? origins.Select(origin => FindDoubt(state, origin)).FirstOrDefault(doubt => doubt is not null);
    }

    /// <summary>Whether an operator has asked for this split.</summary>
    public static bool IsRequested(IPlacementState state, ReshapeStart start) =>
        SplitRequest.Find(state, start.Origins[0]) is not null;

    /// <summary>Names the workers that cannot split, or that report no counts; null if there are none.</summary>
    public static CodedMessage? FindUnableWorkers(IPlacementState state, Shard[] origins)
    {
        var unable = FindWorkerIds(state, origins, (_, worker) =>
            !worker.Capabilities.Contains(WorkerCapability.Split)
            || (CopyProof.IsRequired(state) && !worker.HasFullSnapshots));
        if (!unable.IsEmpty)
        {
            return MessageCode.WorkersCannotSplit.With(unable);
        }

        var uncounted = FindWorkerIds(state, origins, (shard, worker) => worker.CountVectors(shard.Id) is null);
        return uncounted.IsEmpty ? null : MessageCode.WorkersReportNoCounts.With(uncounted);
    }

    /// <summary>Explains that a collection must keep its one shard; null if it may get more.</summary>
    /// <remarks>The driver cannot see a gateway's settings, and by default a gateway searches only one shard.</remarks>
    public static CodedMessage? FindUndeclaredFanOut(IPlacementState state, Collection collection) =>
        collection.Routes.ShardIds.Length == 1 && state.Settings.GatewaysFanOut is null
            ? MessageCode.SplitNeedsFanOut.With(collection.Name)
            : null;

    /// <summary>Explains that the copies of a shard may differ; null if nothing says so.</summary>
    public static CodedMessage? FindDamage(IPlacementState state, Shard origin) =>
        !CopyDamage.GetDifferences(origin).IsEmpty || state.GetReplicas(origin).Any(IsDamaged)
            ? MessageCode.SplitOfDamagedShard.With(origin.Id)
            : null;

    // A move's newcomer is unverified only until it has its copy.
    private static bool IsDamaged(Replica replica) =>
        replica.WorkerId != replica.Shard.Move?.TargetId && CopyDamage.IsDamaged(replica);

    private static CodedMessage? FindDoubt(IPlacementState state, Shard origin)
    {
        if (FindDamage(state, origin) is { } damage)
        {
            return damage;
        }

        if (ZeroCounts.AreReported(state, origin))
        {
            return ZeroCounts.FindDoubt(state, origin);
        }

        // A scrub needs two copies to compare.
        return origin.Replicas.Length == 1 || HasFreshScrub(state, origin)
            ? null
            : MessageCode.SplitAwaitsScrub.With(origin.Id, origin.Collection);
    }

    /// <summary>Whether a recent scrub has compared all replicas. A restart since then may have lost vectors.</summary>
    public static bool HasFreshScrub(IPlacementState state, Shard origin) =>
        origin is { NeedsScrub: false, Scrub: { WasEmpty: null } scrub }
        && scrub.Covers(sinceRevision: 0, origin.Replicas)
        && state.ClockUnixMs - scrub.ComparedUnixMs <= ScrubLifetimeMs
        && !state.GetReplicas(origin).Any(replica => replica.Worker?.RegisteredUnixMs > scrub.ComparedUnixMs);

    /// <summary>The ids of the workers whose replicas of the origins match, in ascending order.</summary>
    public static ImmutableArray<ulong> FindWorkerIds(
        IPlacementState state, Shard[] origins, Func<Shard, Worker, bool> matches) =>
    [
        .. origins.SelectMany(origin => origin.Replicas.Where(id => matches(origin, state.FindWorker(id)!)))
            .Distinct()
            .Order(),
    ];
}
