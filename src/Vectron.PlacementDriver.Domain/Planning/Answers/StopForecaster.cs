using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>Checks whether workers can be stopped safely now. The result depends only on the snapshot.</summary>
public static class StopForecaster
{
    // After this many rejected targets, only a few workers are tried for each further shard.
    private const int MaxRejections = 100_000;
    private const int SampleSize = 4;

    /// <summary>Forecasts what stopping the workers would do to their shards.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="workerIds">The ids of the workers to stop. They must exist in the state.</param>
    /// <param name="cancellationToken">Stops the forecast.</param>
    /// <returns>The forecast. The cost of computing it grows with the number of shards on these workers.</returns>
    public static StopForecast Forecast(PlacementSnapshot snapshot, ImmutableSortedSet<ulong> workerIds, CancellationToken cancellationToken = default)
    {
        var context = new PlacementContext(snapshot, enforcesMoveLimits: false) { ExcludedWorkerIds = workerIds };
        var stopping = new IdDictionary<Worker>().SetItems(workerIds.Select(id => KeyValuePair.Create(id, snapshot.Workers[id])));
        var (losingQuorum, losingLastCopy, losingRedundancy, withoutQuorum) = (NewIdList(), NewIdList(), NewIdList(), NewIdList());
        var (unrepairable, keepingReplicas, keepingOneCopy) = (NewIdList(), NewIdList(), NewIdList());
        var losingWithMaintenance = NewIdList();
        var (shardCount, routedCount, canDrain) = (0, 0, true);
        var canReplaceReplicas = CreateReplacementCheck(context);
        var isStopping = stopping.ContainsKey;
        Func<Worker, bool> isStoppingWorker = worker => isStopping(worker.Id);
        Predicate<ulong> keepsRunning = id => !isStopping(id);
        Func<Replica, bool> isLost = replica => replica.IsLive && isStopping(replica.WorkerId);
        Func<Replica, bool> remains = replica => replica.TakesPart && !isStopping(replica.WorkerId);
        Func<Replica, bool> remainsWithoutMaintenance = replica => remains(replica) && !replica.Worker!.MayBeStoppedForMaintenance;

        // A zone may hold a replica of every shard, so one pass answers all questions.
        foreach (var shard in WorkerCopies.GetShardsToScan(snapshot, [.. stopping.Values]))
        {
            cancellationToken.ThrowIfCancellationRequested();
            routedCount += HealthContext.ShouldCheck(shard) && ShardRouter.GetRoute(snapshot, shard).Targets.Any(isStoppingWorker) ? 1 : 0;
            if (shard.Retiring || !shard.Hosts.Any(isStopping))
            {
                continue;
            }

            // A member that takes no part counts here. Otherwise its shard would seem to have no majority to lose.
            var hasMajority = HasMajority(snapshot, shard, replica => replica.IsLive) != (false, false);
            var sourceIds = shard.Replicas.RemoveAll(keepsRunning);
            shardCount++;
            (!hasMajority ? withoutQuorum
                : HasMajority(snapshot, shard, remains) != (true, true) ? losingQuorum
                : snapshot.GetReplicas(shard).Any(isLost) ? losingRedundancy
                : null)?.Add(shard.Id);
            (CountCompleteCopiesLeft(snapshot, shard, stopping) switch { 0 => losingLastCopy, 1 => keepingOneCopy, _ => null })?.Add(shard.Id);
            (sourceIds.Any(id => CopyRule.IsKeptWhileSilent(snapshot, shard, id)) ? keepingReplicas : canReplaceReplicas(shard, sourceIds) ? null : unrepairable)?.Add(shard.Id);
            var isAtRisk = hasMajority && HasMajority(snapshot, shard, remainsWithoutMaintenance) != (true, true);
            (isAtRisk ? losingWithMaintenance : null)?.Add(shard.Id);
            canDrain = canDrain && sourceIds.All(id => CopyRule.MayReplace(snapshot, shard, MoveKind.Drain, id, target: null));
        }

        var forecast = new StopForecast
        {
            WorkerIds = [.. workerIds],
            ShardCount = shardCount,
            ShardsLosingQuorum = losingQuorum.ToImmutable(),
            ShardsLosingLastCopy = losingLastCopy.ToImmutable(),
            ShardsKeepingOneCopy = [.. keepingOneCopy.Except(losingQuorum)],
            CanDrain = canDrain,
            ShardsLosingRedundancy = losingRedundancy.ToImmutable(),
            ShardsWithoutQuorum = withoutQuorum.ToImmutable(),
            UnrepairableShards = unrepairable.ToImmutable(),
            ShardsKeepingReplicas = keepingReplicas.ToImmutable(),
            RoutedShardCount = routedCount,
            LosingQuorumWithMaintenanceCount = losingWithMaintenance.Count,
            ConflictingWorkerIds = FindConflictingWorkers(snapshot, losingWithMaintenance, isStopping),
            Sentences = [],
        };
        return forecast with { Sentences = StopForecastDescriber.Describe(snapshot, forecast, context.Eligible) };
    }

    // A worker whose maintenance was ended is no conflict: its next heartbeat may be seconds away.
    private static ImmutableArray<ulong> FindConflictingWorkers(
        PlacementSnapshot snapshot, IEnumerable<ulong> shardIds, Func<ulong, bool> isStopping)
    {
        Func<ulong, bool> mayStopToo = id => !isStopping(id) && snapshot.FindWorker(id) is { IsInMaintenance: true };
        Func<Replica, bool> stays = each => each.TakesPart && !isStopping(each.WorkerId) && !mayStopToo(each.WorkerId);
        var shards = shardIds.Select(id => snapshot.Shards[id])
            .Where(shard => shard.Hosts.Any(mayStopToo) && HasMajority(snapshot, shard, stays) != (true, true));
        return [.. shards.SelectMany(shard => shard.Hosts).Where(mayStopToo).Distinct().Order()];
    }

    // Null if the shard loses no complete copy.
    private static int? CountCompleteCopiesLeft(PlacementSnapshot snapshot, Shard shard, IdDictionary<Worker> stopping)
    {
        var (isCopyStopping, leftCount) = (false, 0);
        foreach (var replica in snapshot.GetReplicas(shard))
        {
            if (replica.IsLive && replica.Copy.Allows(Permission.Redundancy))
            {
                isCopyStopping |= stopping.ContainsKey(replica.WorkerId);
                leftCount += !stopping.ContainsKey(replica.WorkerId) && replica.TakesPart ? 1 : 0;
            }
        }

        return isCopyStopping ? leftCount : null;
    }

    private static ImmutableArray<ulong>.Builder NewIdList() => ImmutableArray.CreateBuilder<ulong>();

    // A membership change that has begun may take effect at any moment. So the group is counted both without and with the
    // member that joins or leaves.
    private static (bool Without, bool With) HasMajority(PlacementSnapshot snapshot, Shard shard, Func<Replica, bool> counts)
    {
        var changingId = shard.Move is { Phase: MovePhase.Adding } move ? move.TargetId : shard.LeavingWorkerId;
        var count = snapshot.GetReplicas(shard).Count(counts, exceptId: changingId);
        var hasMajorityWith = count + (counts(snapshot.GetReplica(shard, changingId)) ? 1 : 0) > shard.MemberCount / 2;
        return (changingId == 0 ? hasMajorityWith : count > (shard.MemberCount - 1) / 2, hasMajorityWith);
    }

    private static Func<Shard, ImmutableArray<ulong>, bool> CreateReplacementCheck(PlacementContext context)
    {
        var rejectionCount = 0;
        return (shard, sourceIds) =>
        {
            var targets = context.GetMatchingWorkers(shard).EligibleWorkers;
            var needed = sourceIds.Length;
            for (var i = 0; needed > 0 && i < targets.Length && (rejectionCount < MaxRejections || i < shard.Replicas.Length + SampleSize); i++)
            {
                var isRejected = DeciderChain.EvaluateShard(new PlacementRequest(context, targets[i], shard, MoveKind.Repair, sourceIds[0])) == Verdict.No;
                (needed, rejectionCount) = isRejected ? (needed, rejectionCount + 1) : (needed - 1, rejectionCount);
            }

            return needed == 0;
        };
    }
}
