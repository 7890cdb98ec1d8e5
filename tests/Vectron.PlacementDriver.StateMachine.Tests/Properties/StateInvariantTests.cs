using System.Buffers;
using System.Text;
using System.Text.Json.Nodes;
using CsCheck;
using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.Testing.Generators;
using Vectron.PlacementDriver.Testing.VirtualTime;

namespace Vectron.PlacementDriver.StateMachine.Tests.Properties;

/// <summary>
/// Invariants that must hold after every log entry, whatever clients and workers send. In the test names, a history is
/// a random sequence of log entries.
/// </summary>
public sealed class StateInvariantTests
{
    [Fact]
    public void Apply_AnyHistory_KeepsReferencesAndIndexesConsistent() => CheckAfterEachEntry((_, after) =>
    {
        var formerHostCount = after.Shards.Values.Sum(shard => shard.FormerHosts.Length);
        RequireInvariant(after.FormerHostCount == formerHostCount, "the number of former hosts is correct");
        RequireInvariant(after.ListSizes == ListSizes.Of(after), "the sizes of the lists are correct");
        RequireInvariant(StateInvariants.HasRightListSizes(after), "the sizes of the assignment lists are correct");
        foreach (var worker in after.Workers.Values)
        {
            RequireInvariant(worker.IsRetired || after.WorkerIdsByRaftAddress[worker.RaftAddress] == worker.Id, "the address index maps each worker's address to its id");
            RequireInvariant(!worker.IsRetired || (worker.IsDown && !worker.Healthy && !worker.IsServing), "a retired worker is down, unhealthy and not serving");
            RequireInvariant(!worker.Healthy || !worker.IsDown, "no worker is both healthy and down");
            RequireInvariant(!after.AbsentWorkers.ContainsKey(worker.Id), "no worker is both listed and absent");
            var replicas = worker.ShardIds.Select(id => after.GetReplica(after.Shards[id], worker));
            RequireInvariant(
                after.Troubles.WorkerIds.Contains(worker.Id)
                    || (!worker.IsSuspect && replicas.All(replica => replica is { IsLive: true, IsBehind: false })),
                "the index has every worker with a troubled replica");
            RequireInvariant(after.SearchOnlyWorkerIds.Contains(worker.Id) == worker.IsSearchOnly, "the index of search-only workers is correct");
            RequireInvariant(!worker.IsSearchOnly || worker.Shards.IsEmpty, "search-only workers hold no replicas");
            RequireInvariant(worker.Shards.All(id => after.Shards[id].IsHost(worker.Id)), "every shard of a worker lists that worker as a host");
            RequireInvariant(worker.MovingShards.SetEquals(worker.Shards.Where(id => after.Shards[id].IsMoving)), "each worker's index of moving shards is correct");
            RequireInvariant(worker.RetiringShards.SetEquals(worker.Shards.Where(id => after.Shards[id].Retiring)), "each worker's index of retiring shards is correct");
        }

        foreach (var shard in after.Shards.Values)
        {
            RequireInvariant(shard.Hosts.All(id => after.Workers[id].Shards.Contains(shard.Id)), "every host of a shard lists that shard");
            RequireInvariant(
                after.Troubles.ShardIds.Contains(shard.Id)
                    || !after.GetReplicas(shard).Any(replica => replica.LeaderView == 0),
                "the index has every shard with a replica that names no leader");
            RequireInvariant(shard.Replicas.Distinct().Count() == shard.Replicas.Length, "a shard has at most one replica per worker");
            RequireInvariant(shard.LeaderId == 0 || shard.IndexOfMember(shard.LeaderId) >= 0, "a shard's leader is a member of the shard");
            RequireInvariant(shard.LeaderViews.IsEmpty || shard.LeaderViews.Length == shard.MemberCount, "a shard stores one reported leader per member");
            RequireInvariant(after.MovingShards.Contains(shard.Id) == shard.IsMoving, "the index of moving shards is correct");
            RequireInvariant(after.NeverLedShards.Contains(shard.Id) == (!shard.Retiring && !shard.Bootstrapped), "the index of shards that never had a leader is correct");
            RequireInvariant(
                after.MisreplicatedShards.Contains(shard.Id) == (!shard.Retiring && shard.Replicas.Length != shard.ReplicationFactor),
                "the index of misreplicated shards is correct");
            RequireInvariant(shard.Replicas.All(id => !shard.FormerHosts.Any(former => former.WasMember && former.WorkerId == id)), "no replica is on a former member");
            RequireInvariant(shard.Bootstrapped == (shard.LeaderId != 0), "a shard is bootstrapped if and only if it has a leader");
            RequireInvariant(shard.Retiring || after.Collections[shard.Collection].Routes.ShardIds.Contains(shard.Id), "every shard is in its collection's routes unless it is retiring");
        }

        foreach (var absent in after.AbsentWorkers.Values)
        {
            RequireInvariant(absent.Worker.Shards.IsEmpty, "absent workers hold no shards");
            RequireInvariant(absent.Worker.IsRetired || after.WorkerIdsByRaftAddress[absent.Worker.RaftAddress] == absent.Worker.Id, "absent workers stay in the address index");
            RequireInvariant(absent.Removed || !absent.Worker.IsRetired, "an absent retired worker is marked as removed, so a heartbeat cannot bring it back");
        }

        var allWorkers = after.Workers.Values.Concat(after.AbsentWorkers.Values.Select(entry => entry.Worker));
        RequireInvariant(after.WorkerIdsByRaftAddress.Count == allWorkers.Count(item => !item.IsRetired), "each address belongs to one worker");
        RequireInvariant(after.RerankerIdsByGrpcAddress.Count == after.Rerankers.Count, "each address belongs to one reranker");
        RequireInvariant(after.History.Count <= after.Settings.HistoryKept + 60, "the count of stored events is within its limit");
        RequireInvariant(after.Collections.Values.All(item => item.Routes.ShardIds.All(id => !after.Shards[id].Retiring)), "no route contains a retiring shard");
        RequireInvariant(after.Idempotency.ByKey.Keys.SequenceEqual(after.Idempotency.KeysOldestFirst.Order(StringComparer.Ordinal)), "both indexes of idempotency keys agree");
    });

    [Fact]
    public void Apply_AnyHistory_KeepsTheRecordsOfRepairsConsistent() => CheckAfterEachEntry(CheckRepairRecords);

    [Fact]
    [Trait("Category", "Long")]
    public void Apply_HistoriesWithRepairs_KeepTheRecordsConsistentThroughBothWays()
    {
        var (replacedCount, removedFirstCount) = (0, 0);
        History.WithRepairs.Seeded().Sample(Play, iter: 500, threads: 1);

        replacedCount.Should().BePositive("histories without a repair would pass too");
        removedFirstCount.Should().BePositive();

        void Play((long ElapsedMs, Step[] Steps)[] history) =>
            History.Run(history, new PlacementStateMachine(), (before, _, _, after) =>
            {
                CheckRepairRecords(before, after);
                var removals = after.Shards.Values
                    .Where(shard => RepairMoves.IsUnderWay(shard) && shard.Move!.Phase == MovePhase.Removing);
                replacedCount += removals.Count(shard => shard.Move!.HasTarget);
                removedFirstCount += removals.Count(shard => !shard.Move!.HasTarget);
            });
    }

    [Fact]
    public void Apply_AnyHistory_NeverDecreasesACounterOrReusesAnId() => CheckAfterEachEntry((before, after) =>
    {
        RequireInvariant(after.ClockUnixMs >= before.ClockUnixMs, "the clock never goes back");
        RequireInvariant(after.Revision >= before.Revision, "the revision never decreases");
        RequireInvariant(after.AssignmentsEpoch >= before.AssignmentsEpoch, "the assignments epoch never decreases");
        RequireInvariant(after.NextWorkerId >= before.NextWorkerId && after.NextShardId >= before.NextShardId, "the id counters never decrease");
        RequireInvariant(before.Workers.Keys.Concat(before.AbsentWorkers.Keys).All(
            id => after.Workers.ContainsKey(id) || after.AbsentWorkers.ContainsKey(id)), "every worker id stays listed or absent");
        RequireInvariant(after.Workers.Keys.All(id => id < after.NextWorkerId), "all worker ids are below the next worker id");
        RequireInvariant(after.Shards.Keys.All(id => id < after.NextShardId), "all shard ids are below the next shard id");
        foreach (var shard in after.Shards.Values)
        {
            if (before.Shards.TryGetValue(shard.Id, out var earlier))
            {
                RequireInvariant(shard.Epoch >= earlier.Epoch, "a shard's epoch never decreases");
                RequireInvariant(shard.Bootstrapped || !earlier.Bootstrapped, "a shard stays bootstrapped");
                RequireInvariant(!earlier.Retiring || shard.Retiring, "a shard stays retiring");
                RequireInvariant(
                    after.Freeze is null || before.Freeze is null || shard.Replicas.AsSpan().SequenceEqual(earlier.Replicas.AsSpan()),
                    "no replica moves while the cluster is frozen");
                RequireInvariant(
                    shard.Epoch > earlier.Epoch || shard.Replicas.AsSpan().SequenceEqual(earlier.Replicas.AsSpan()),
                    "a membership change raises the epoch");
                RequireInvariant(
                    earlier.FormerHosts.All(former => former.WasMember ? shard.FormerHosts.Contains(former) : shard.IsFormerHost(former.WorkerId)),
                    "a shard never forgets a former host");
            }
            else
            {
                RequireInvariant(shard.Id >= before.NextShardId, "no shard id is reused");
            }
        }
    });

    [Fact]
    [Trait("Category", "Long")]
    public void Apply_AnyHistory_RaisesTheRevisionAndEpochWhenAssignmentsChange() => CheckAfterEachEntry((before, after) =>
    {
        foreach (var worker in after.Workers.Values)
        {
            var list = GetAssignmentsJson(after, worker);
            RequireInvariant(after.Freeze is null || list == "[]", "assignment lists are empty while the cluster is frozen");
            if (before.Workers.TryGetValue(worker.Id, out var earlier))
            {
                var earlierList = GetAssignmentsJson(before, earlier);
                RequireInvariant(worker.AssignmentsRevision != earlier.AssignmentsRevision || list == earlierList, "a changed assignment list has a new revision");
                RequireInvariant(
                    after.AssignmentsEpoch > before.AssignmentsEpoch || RemoveLeaderIds(list) == RemoveLeaderIds(earlierList),
                    "any assignment change other than a new leader raises the assignments epoch");
            }
        }
    });

    [Fact]
    public void Apply_AnyHistory_UnassignsAShardOnlyIfItWasDeletedMovedOrReplaced() => CheckAfterEachEntry((before, after) =>
    {
        foreach (var (id, worker) in before.Workers)
        {
            var shards = after.Workers.TryGetValue(id, out var laterWorker) ? laterWorker.Shards : [];
            foreach (var removedShardId in worker.Shards.Except(shards))
            {
                RequireInvariant(
                    before.Shards[removedShardId].Retiring
                    || after.Shards.GetValueOrDefault(removedShardId)?.IsFormerHost(id) == true
                    || (!before.Shards[removedShardId].Bootstrapped && !after.Shards.ContainsKey(removedShardId))
                    || !after.Collections.ContainsKey(before.Shards[removedShardId].Collection)
                    || after.Collections[before.Shards[removedShardId].Collection].Routes.LowestShardId > removedShardId,
                    "a shard is unassigned from a worker only if it was deleted, moved or replaced");
            }
        }
    });

    private static void CheckAfterEachEntry(Action<PlacementSnapshot, PlacementSnapshot> check) =>
        History.Any.Seeded().Sample(history =>
        {
            History.Run(history, new PlacementStateMachine(), (before, _, _, after) => check(before, after));
        });

    private static void CheckRepairRecords(PlacementSnapshot before, PlacementSnapshot after)
    {
        var damaged = after.Shards.Values.Where(shard => !shard.Retiring
            && (shard.Repair is not null || after.GetReplicas(shard).Any(replica => replica.IsMarked)));
        RequireInvariant(
            after.DamagedShards.SetEquals(damaged.Select(shard => shard.Id)), "the index of damaged shards is correct");
        foreach (var shard in after.Shards.Values)
        {
            var disputedIds = shard.DisputedCopies ?? [];
            var earlierIds = before.FindShard(shard.Id)?.DisputedCopies ?? [];
            RequireInvariant(
                shard.Repair is null || shard.Replicas.Contains(shard.Repair.WorkerId), "a repair names a replica");
            RequireInvariant(disputedIds.All(shard.Replicas.Contains), "only replicas are disputed");
            RequireInvariant(
                earlierIds.Intersect(shard.Replicas).All(disputedIds.Contains), "a dispute lasts as long as its copy");
        }
    }

    private static string GetAssignmentsJson(PlacementSnapshot state, Worker worker)
    {
        var output = new ArrayBufferWriter<byte>();
        AssignmentList.Write(state, worker, output);
        return Encoding.UTF8.GetString(output.WrittenSpan);
    }

    private static string RemoveLeaderIds(string list)
    {
        var json = JsonNode.Parse(list)!.AsArray();
        foreach (var shard in json)
        {
            shard!["shard_info"]!.AsObject().Remove("leader_id");
        }

        return json.ToJsonString();
    }

    private static void RequireInvariant(bool condition, string invariant)
    {
        if (!condition)
        {
            throw new InvalidOperationException($"invariant violated: {invariant}");
        }
    }
}
