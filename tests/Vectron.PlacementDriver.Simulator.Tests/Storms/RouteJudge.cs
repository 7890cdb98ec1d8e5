using Vectron.PlacementDriver.Server.Rpc.Collections;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Groups;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>Judges <see cref="Promise.NoAnswerIsShort"/> by the routes that the driver would give out.</summary>
internal sealed class RouteJudge(StormRun storm)
{
    // An unchanged worker's log never holds more entries, so a longer lag certainly takes a snapshot.
    private const int MaxUnclearLag = 150;

    // The driver needs a heartbeat of each member, and a second one to be sure.
    private const int SecondsToReact = 20;

    // When a route last named each worker. A fan-out search asks that worker for all its shards of the collection.
    private readonly Dictionary<(string Collection, ulong WorkerId), TimeSpan> askedAt = [];
    private readonly Dictionary<(ulong ShardId, ulong WorkerId), TimeSpan> routedAt = [];

    // While no replica runs, a route must name some that do not. No order can make such a route worse.
    private readonly Dictionary<(ulong ShardId, ulong WorkerId), TimeSpan> servedAt = [];
    private Dictionary<(ulong ShardId, ulong WorkerId), int> shortSeconds = [];

    private TimeSpan CacheTime => storm.Run.Cluster.Scenario.RouteCache;

    public void Look()
    {
        if (storm.Absences.DriverOutAt == storm.Now)
        {
            shortSeconds.Clear();
            return;
        }

        NoteRoutes();
        var stillShort = new Dictionary<(ulong, ulong), int>();
        foreach (var shard in storm.ActiveShards)
        {
            foreach (var process in storm.Processes.Where(process => process.Worker.IsListening))
            {
                if (!askedAt.TryGetValue((shard.Collection, process.Id), out var at) || storm.Now - at > CacheTime)
                {
                    continue;
                }

                JudgeCachedRoute(shard, process);
                if (at == storm.Now && FindShortage(shard, process) is { } cause)
                {
                    var seconds = shortSeconds.GetValueOrDefault((shard.Id, process.Id)) + 1;
                    stillShort[(shard.Id, process.Id)] = seconds;
                    if (seconds > SecondsToReact)
                    {
                        Fail(cause, shard, process);
                    }
                }
            }
        }

        shortSeconds = stillShort;
    }

    private void NoteRoutes()
    {
        // A worker that is down gives an error, and no short answer.
        var idsByAddress = storm.Processes.Where(each => each.Worker.IsListening)
            .ToDictionary(each => each.Worker.Profile.GrpcAddress, each => each.Id);
        foreach (var collection in storm.State.Collections.Values)
        {
            foreach (var route in CollectionDescription.Of(storm.State, collection).Shards)
            {
                foreach (var address in route.ReplicaGrpcAddresses.Append(route.LeaderGrpcAddress))
                {
                    var workerId = idsByAddress.GetValueOrDefault(address);
                    askedAt[(collection.Name, workerId)] = routedAt[(route.ShardId, workerId)] = storm.Now;
                    if (storm.Groups.GetCopy(route.ShardId, workerId).IsLive)
                    {
                        servedAt[(route.ShardId, workerId)] = storm.Now;
                    }
                }
            }
        }
    }

    // These shortages come from the driver's own orders, so it needs no time to notice them.
    private void JudgeCachedRoute(Shard shard, WorkerProcess process)
    {
        // A move's target is in no route of its shard yet, so another worker gives the whole answer.
        var isTarget = shard.Move?.TargetId == process.Id;
        if (!isTarget && storm.Groups.GetCopy(shard.Id, process.Id) is { LacksCopiedVectors: true, IsLive: true })
        {
            Fail("a split ends before a routed follower has applied the copied vectors", shard, process);
        }

        var hasDroppedCopy = servedAt.TryGetValue((shard.Id, process.Id), out var at)
            && storm.Now - at < CacheTime
            && !shard.Replicas.Contains(process.Id)
            && process.Worker is { Profile.IsSearchOnly: false } worker
            && !worker.Disk.Directories.ContainsKey(shard.Id);
        if (hasDroppedCopy)
        {
            Fail("a worker drops a copy while cached routes name it", shard, process);
        }
    }

    private bool WasConfirmedBesideDeletes(WorkerProcess process) => storm.Run.Cluster.Gateway.DeletePercent > 0
        && storm.State.FindWorker(process.Id) is { ConfirmedRevision: { } confirmed } worker
        && confirmed >= (worker.EventRevision ?? 0);

    private string? FindShortage(Shard shard, WorkerProcess process)
    {
        var isRouted = routedAt.GetValueOrDefault((shard.Id, process.Id), TimeSpan.MinValue) == storm.Now;
        if (process.Worker.Profile.IsSearchOnly)
        {
            var isShort = isRouted && !process.IsCutOff && !process.Worker.HasCompleteCopyOf(shard.Id);
            if (isShort && WasConfirmedBesideDeletes(process))
            {
                storm.Allow(Excuse.MissedWriteWasDeleted);
                return null;
            }

            var origin = storm.Groups.GetWriteCount(shard.Id) > storm.Groups.GetDirectWriteCount(shard.Id)
                ? "what a split has copied"
                : "earlier writes";
            return isShort && CountWholeCopies(shard) > 0 ? $"a routed search-only copy lacks {origin}" : null;
        }

        var copy = storm.Groups.GetCopy(shard.Id, process.Id);
        if (copy.IsWhole || !shard.Replicas.Contains(process.Id) || process.IsCutOff || CountWholeCopies(shard) == 0)
        {
            return null;
        }

        if (copy.HasFirstCopy && storm.Groups.WasDamaged(shard.Id))
        {
            return FindKnownDamage(shard, process, isRouted);
        }

        return isRouted && storm.Groups.GetWriteCount(shard.Id) > 0 ? ExplainShortCopy(shard, copy) : null;
    }

    private int CountWholeCopies(Shard shard) => shard.Replicas.Count(id =>
        storm.Groups.GetCopy(shard.Id, id) is { IsWhole: true, IsLive: true }
        && !storm.Absences.OutSince.ContainsKey(id));

    private string? FindKnownDamage(Shard shard, WorkerProcess process, bool isRouted)
    {
        if (storm.Evidence.FindWitness(shard.Id, process.Id) is not { } witness)
        {
            storm.Allow(Excuse.UnseenLoss);
            return null;
        }

        if (CountWholeCopies(shard) <= shard.Replicas.Length / 2 || !storm.Evidence.WasOutvoted(shard.Id, process.Id))
        {
            storm.Allow(Excuse.SharedLoss);
            return null;
        }

        if (!isRouted && IsNeededByAnotherShard(shard.Collection, process.Id))
        {
            storm.Allow(Excuse.NoSoundWorker);
            return null;
        }

        return isRouted
            ? $"a copy stays routed after {witness} had shown its loss"
            : "a fan-out search reaches a damaged copy through another shard's route";
    }

    private bool IsNeededByAnotherShard(string collection, ulong workerId)
    {
        Shard[] shards = [.. storm.ActiveShards.Where(shard => shard.Collection == collection)];
        var damagedIds = shards.SelectMany(shard => storm.State.GetReplicas(shard))
            .Where(replica => replica.IsOutvoted || !storm.Groups.GetCopy(replica.Shard.Id, replica.WorkerId).IsWhole)
            .Select(replica => replica.WorkerId)
            .ToHashSet();
        return shards.Where(shard => shard.Replicas.Contains(workerId)).Any(shard =>
            shard.Replicas.Except(damagedIds).Except(storm.Absences.OutSince.Keys)
                .All(id => id == shard.Move?.SourceId
                    || id == shard.Move?.TargetId
                    || storm.State.GetReplica(shard, id).HasEvidence));
    }

    private string? ExplainShortCopy(Shard shard, CopyState copy)
    {
        if (!copy.HasFirstCopy)
        {
            return "a replica is routed before it has a copy";
        }

        if (storm.Groups.WereCopiesSkipped(shard.Id))
        {
            return "a worker without splits is routed after it has skipped the copied vectors";
        }

        if (copy.MissedWrites <= MaxUnclearLag)
        {
            storm.Allow(Excuse.UnclearLag);
            return null;
        }

        return "a copy is routed after a lag that certainly took a snapshot without vectors";
    }

    private void Fail(string cause, Shard shard, WorkerProcess process) =>
        storm.Fail(Promise.NoAnswerIsShort, cause, $"shard {shard.Id} is short on worker {process.Id}");
}
