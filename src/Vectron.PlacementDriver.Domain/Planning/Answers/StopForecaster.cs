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
        var tally = new Tally(snapshot, context, stopping);

        // The shards are scanned only once, because stopping a whole zone may affect every shard of the cluster.
        foreach (var shard in WorkerCopies.GetShardsToScan(snapshot, [.. stopping.Values]))
        {
            cancellationToken.ThrowIfCancellationRequested();
            tally.Add(shard);
        }

        var forecast = tally.ToForecast(workerIds);
        return forecast with { Sentences = StopForecastDescriber.Describe(snapshot, forecast, context.Eligible) };
    }

    // Finds the other workers in maintenance that would cost a shard its majority if they stopped too. A worker whose
    // maintenance has ended counts as MayBeStoppedForMaintenance until its next heartbeat. It is left out here, because
    // that heartbeat may be only seconds away.
    private static ImmutableArray<ulong> FindConflictingWorkers(
        PlacementSnapshot snapshot, IEnumerable<ulong> shardIds, Func<ulong, bool> isStopping)
    {
        Func<ulong, bool> mayStopToo = id => !isStopping(id) && snapshot.FindWorker(id) is { IsInMaintenance: true };
        Func<Replica, bool> stays = each => each.TakesPart && !isStopping(each.WorkerId) && !mayStopToo(each.WorkerId);
        var shards = shardIds.Select(id => snapshot.Shards[id])
            .Where(shard => shard.Hosts.Any(mayStopToo) && !SurelyHasMajority(snapshot, shard, stays));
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
                if (stopping.ContainsKey(replica.WorkerId))
                {
                    isCopyStopping = true;
                }
                else if (replica.TakesPart)
                {
                    leftCount++;
                }
            }
        }

        return isCopyStopping ? leftCount : null;
    }

    private static bool MayHaveMajority(PlacementSnapshot snapshot, Shard shard, Func<Replica, bool> counts) =>
        HasMajority(snapshot, shard, counts) is { Without: true } or { With: true };

    private static bool SurelyHasMajority(PlacementSnapshot snapshot, Shard shard, Func<Replica, bool> counts) =>
        HasMajority(snapshot, shard, counts) is { Without: true, With: true };

    // A membership change that has begun may take effect at any moment. So the group is counted both without and with the
    // member that joins or leaves.
    private static (bool Without, bool With) HasMajority(PlacementSnapshot snapshot, Shard shard, Func<Replica, bool> counts)
    {
        // The id is 0 if no member joins or leaves. Shard.MemberCount includes the changing member.
        var changingId = shard.Move is { Phase: MovePhase.Adding } move ? move.TargetId : shard.LeavingWorkerId;
        var count = snapshot.GetReplicas(shard).Count(counts, exceptId: changingId);
        var countWith = counts(snapshot.GetReplica(shard, changingId)) ? count + 1 : count;
        var hasMajorityWith = countWith > shard.MemberCount / 2;
        var hasMajorityWithout = changingId == 0 ? hasMajorityWith : count > (shard.MemberCount - 1) / 2;
        return (hasMajorityWithout, hasMajorityWith);
    }

    // Sorts shards by what the stop would do to them.
    private sealed class Tally(PlacementSnapshot snapshot, PlacementContext context, IdDictionary<Worker> stopping)
    {
        // The predicates are fields, so that they are not allocated again for each shard.
        private readonly Func<ulong, bool> isStopping = stopping.ContainsKey;
        private readonly Func<Worker, bool> isStoppingWorker = worker => stopping.ContainsKey(worker.Id);
        private readonly Predicate<ulong> keepsRunning = id => !stopping.ContainsKey(id);
        private readonly Func<Replica, bool> isLost = each => each.IsLive && stopping.ContainsKey(each.WorkerId);
        private readonly Func<Replica, bool> remains = each => each.TakesPart && !stopping.ContainsKey(each.WorkerId);
        private readonly Func<Replica, bool> remainsWithoutMaintenance = each =>
            each.TakesPart && !stopping.ContainsKey(each.WorkerId) && !each.Worker!.MayBeStoppedForMaintenance;

        private readonly List<ulong> withoutQuorum = [];
        private readonly List<ulong> losingQuorum = [];
        private readonly List<ulong> losingRedundancy = [];
        private readonly List<ulong> losingWithMaintenance = [];
        private readonly List<ulong> losingLastCopy = [];
        private readonly List<ulong> keepingOneCopy = [];
        private readonly List<ulong> keepingSilentReplicas = [];
        private readonly List<ulong> unrepairable = [];
        private int shardCount;
        private int routedCount;
        private int rejectionCount;
        private bool canDrain = true;

        public void Add(Shard shard)
        {
            if (HealthContext.ShouldCheck(shard) && ShardRouter.GetRoute(snapshot, shard).Targets.Any(isStoppingWorker))
            {
                routedCount++;
            }

            if (shard.Retiring || !shard.Hosts.Any(isStopping))
            {
                return;
            }

            shardCount++;
            CheckQuorum(shard);
            CheckCopies(shard);
            CheckReplacements(shard);
        }

        public StopForecast ToForecast(ImmutableSortedSet<ulong> workerIds) => new()
        {
            WorkerIds = [.. workerIds],
            ShardCount = shardCount,
            ShardsLosingQuorum = [.. losingQuorum],
            ShardsLosingLastCopy = [.. losingLastCopy],
            ShardsKeepingOneCopy = [.. keepingOneCopy.Except(losingQuorum)],
            CanDrain = canDrain,
            ShardsLosingRedundancy = [.. losingRedundancy],
            ShardsWithoutQuorum = [.. withoutQuorum],
            UnrepairableShards = [.. unrepairable],
            ShardsKeepingReplicas = [.. keepingSilentReplicas],
            RoutedShardCount = routedCount,
            LosingQuorumWithMaintenanceCount = losingWithMaintenance.Count,
            ConflictingWorkerIds = FindConflictingWorkers(snapshot, losingWithMaintenance, isStopping),
            Sentences = [],
        };

        private void CheckQuorum(Shard shard)
        {
            // The present majority includes live members that take no part. Otherwise their shard would seem to have no
            // majority to lose, and the stop would be allowed.
            if (!MayHaveMajority(snapshot, shard, replica => replica.IsLive))
            {
                withoutQuorum.Add(shard.Id);
                return;
            }

            if (!SurelyHasMajority(snapshot, shard, remains))
            {
                losingQuorum.Add(shard.Id);
            }
            else if (snapshot.GetReplicas(shard).Any(isLost))
            {
                losingRedundancy.Add(shard.Id);
            }

            if (!SurelyHasMajority(snapshot, shard, remainsWithoutMaintenance))
            {
                losingWithMaintenance.Add(shard.Id);
            }
        }

        private void CheckCopies(Shard shard)
        {
            var copiesLeft = CountCompleteCopiesLeft(snapshot, shard, stopping);
            if (copiesLeft == 0)
            {
                losingLastCopy.Add(shard.Id);
            }
            else if (copiesLeft == 1)
            {
                keepingOneCopy.Add(shard.Id);
            }
        }

        private void CheckReplacements(Shard shard)
        {
            // Each replica on a stopping worker would be the source of a move.
            var sourceIds = shard.Replicas.RemoveAll(keepsRunning);
            if (sourceIds.Any(id => CopyRule.IsKeptWhileSilent(snapshot, shard, id)))
            {
                keepingSilentReplicas.Add(shard.Id);
            }
            else if (!HasEnoughTargets(shard, sourceIds))
            {
                unrepairable.Add(shard.Id);
            }

            canDrain = canDrain
                && sourceIds.All(id => CopyRule.MayReplace(snapshot, shard, MoveKind.Drain, id, target: null));
        }

        private bool HasEnoughTargets(Shard shard, ImmutableArray<ulong> sourceIds)
        {
            var targets = context.GetMatchingWorkers(shard).EligibleWorkers;
            var needed = sourceIds.Length;
            for (var i = 0; needed > 0 && i < targets.Length; i++)
            {
                var isBeyondSample = i >= shard.Replicas.Length + SampleSize;
                if (rejectionCount >= MaxRejections && isBeyondSample)
                {
                    return false;
                }

                // A request names only one source, so the first stopping replica stands for all of them.
                var request = new PlacementRequest(context, targets[i], shard, MoveKind.Repair, sourceIds[0]);
                if (DeciderChain.EvaluateShard(request) == Verdict.No)
                {
                    rejectionCount++;
                }
                else
                {
                    needed--;
                }
            }

            return needed == 0;
        }
    }
}
