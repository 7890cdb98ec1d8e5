using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Diagnosis;

/// <summary>What can be wrong with workers and where replicas are.</summary>
internal static class WorkerChecks
{
    private const int FullDiskMilliPercent = 85_000;
    private const int Named = 5;

    /// <summary>Checks the workers.</summary>
    public static IEnumerable<Finding> Run(ClusterPicture picture)
    {
        var holding = picture.Workers.Values.Where(worker => !worker.SearchOnly).ToArray();
        return Addresses(picture).Concat(picture.Workers.Values.SelectMany(worker => State(worker).Concat(Reports(worker)))).Concat(Factor(picture, holding))
            .Concat(Shards(picture)).Concat(Room(picture, holding));
    }

    private static string NameOf(WorkerView worker) => $"worker {worker.WorkerId} at {worker.RaftAddress}";

    private static IEnumerable<Finding> State(WorkerView worker)
    {
        var name = NameOf(worker);
        if (worker.State == "retired")
        {
            yield return new Finding(
                Severity.Warning, "worker-retired", $"{name} is retired, and {worker.Replicas} of its replicas are not replaced yet",
                "see moves; if no other worker may take them, stop this one, empty its data directory and start it: it gets a new id and takes them");
        }
        else if (!worker.Healthy)
        {
            yield return worker.Replicas > 0
                ? new Finding(
                    Severity.Error, "worker-down", $"{name} sends no heartbeats and holds {worker.Replicas} replicas",
                    $"start it again; if its disk is lost: worker disk-lost {worker.WorkerId}, so that its replicas are replaced")
                : new Finding(
                    Severity.Warning, "worker-down", $"{name} sends no heartbeats and holds no replicas",
                    "start it, or remove it if it is no longer needed");
        }
        else if (!worker.Serving)
        {
            yield return new Finding(
                Severity.Warning, "worker-joining", $"{name} registered, but has sent no heartbeat since",
                "see its log: it should send one every 5 s");
        }
        else if (worker is { State: "draining", Replicas: 0 })
        {
            yield return new Finding(
                Severity.Warning, "worker-drained", $"{name} is drained and holds no replicas",
                $"stop it and run worker remove {worker.WorkerId}; to use it again: stop it, empty its data directory, run worker disk-lost {worker.WorkerId}, and start it");
        }
    }

    private static IEnumerable<Finding> Reports(WorkerView worker)
    {
        var name = NameOf(worker);
        if (worker.ShowsLaterState)
        {
            yield return new Finding(
                Severity.Error, "worker-later", $"{name} reports a worker, shard or epoch that the driver's state has not reached, so it gets empty lists",
                "if its data directory belongs to another cluster, mount the right one; if the driver was put back to an old state, run freeze declare");
        }
        else if (worker.StrangeShardId != 0)
        {
            yield return new Finding(
                Severity.Error, "worker-disk", $"{name} runs shard {worker.StrangeShardId}, which was never assigned to it",
                "its data directory belongs to another worker or cluster: mount the right one");
        }

        if (worker.HungShards.Count > 0)
        {
            yield return new Finding(
                Severity.Error,
                "worker-hung",
                $"{name} sends heartbeats but does not serve {worker.HungShards.Count} of its shards: {string.Join(", ", worker.HungShards.Take(Named))}"
                    + (worker.HungShards.Count > Named ? ", …" : ""),
                "see its log, and restart it; requests go to other replicas until then");
        }

        if (worker.Load.DiskMilliPercent > FullDiskMilliPercent)
        {
            yield return new Finding(
                Severity.Warning, "worker-disk-full", $"the disk of {name} is {worker.Load.DiskMilliPercent / 1000}% full",
                "add workers and rebalance, or give it a larger disk");
        }
    }

    private static IEnumerable<Finding> Addresses(ClusterPicture picture)
    {
        var machines = picture.Workers.Values.Select(worker => AddressName.HostOf(worker.RaftAddress)).Distinct(StringComparer.Ordinal).Count();
        foreach (var worker in picture.Workers.Values.Where(worker =>
            machines > 1 && (AddressName.IsLoopback(worker.GrpcAddress) || AddressName.IsLoopback(worker.RaftAddress))))
        {
            yield return new Finding(
                Severity.Error,
                "advertised",
                $"worker {worker.WorkerId} registered as {worker.GrpcAddress} and {worker.RaftAddress}, which on other machines is not this worker",
                "let it announce a name that gateways and other workers can resolve");
        }

        // A worker with a new disk gets a new id at its old address.
        var present = picture.Workers.Values.Where(worker => worker.State != "retired").ToArray();
        foreach (var (same, address) in AddressName.FindShared(present, worker => worker.GrpcAddress).Concat(AddressName.FindShared(present, worker => worker.RaftAddress)))
        {
            yield return new Finding(
                Severity.Error,
                "advertised",
                $"workers {string.Join(" and ", same.Select(worker => worker.WorkerId))} registered the same address {address}",
                "give each worker its own address; copied containers often share one");
        }
    }

    private static IEnumerable<Finding> Factor(ClusterPicture picture, WorkerView[] holding)
    {
        var wanted = picture.Collections.Values.Select(collection => (long)collection.ReplicationFactor)
            .Append(picture.Settings.GetValueOrDefault("replication_factor")).Max();
        var healthy = holding.Count(worker => worker.Healthy);
        if (healthy < wanted)
        {
            yield return new Finding(
                Severity.Error,
                "replication-factor",
                $"shards should have {wanted} replicas, but {healthy} healthy workers can hold one",
                "start more workers, or lower replication_factor for new collections");
        }
    }

    private static IEnumerable<Finding> Shards(ClusterPicture picture)
    {
        var live = picture.Shards.Values.Where(shard => !shard.Retiring).ToArray();
        var leaderless = live.Where(shard => picture.Workers.GetValueOrDefault(shard.LeaderId) is not { Serving: true }).ToArray();
        if (leaderless.Length > 0)
        {
            yield return new Finding(
                Severity.Error, "shards-leaderless", $"{leaderless.Length} shards have no healthy leader and take no writes: {Names(leaderless)}",
                "see shards --problems; a shard needs a majority of its replicas running");
        }

        var atRisk = live.Where(shard => shard.Replicas.Count > 1
            && shard.Replicas.Count(id => picture.Workers.GetValueOrDefault(id) is { Serving: true }) == (shard.Replicas.Count / 2) + 1).ToArray();
        if (atRisk.Length > 0)
        {
            yield return new Finding(
                Severity.Error, "shards-at-risk", $"{atRisk.Length} shards lose their majority with the next worker that fails: {Names(atRisk)}",
                "bring the missing workers back before you stop another");
        }
    }

    // After the next failure, each shard needs another worker for its missing replica.
    private static IEnumerable<Finding> Room(ClusterPicture picture, WorkerView[] holding)
    {
        var wanted = picture.Collections.Values.Select(collection => collection.ReplicationFactor).DefaultIfEmpty().Max();
        var healthy = holding.Count(worker => worker.Healthy);
        if (wanted > 1 && healthy == wanted)
        {
            yield return new Finding(
                Severity.Warning,
                "room",
                $"{healthy} workers hold {wanted} replicas of each shard: after the next failure there is none to hold the missing ones",
                "run at least one worker more than replicas");
        }
    }

    private static string Names(ShardView[] shards) =>
        string.Join(", ", shards.Take(Named).Select(shard => shard.ShardId)) + (shards.Length > Named ? ", ..." : "");
}
