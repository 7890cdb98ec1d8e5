using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>Formats the changes in a watch update as lines of Spectre.Console markup.</summary>
internal static class WatchUpdateFormatter
{
    /// <summary>Returns one line for each change.</summary>
    /// <param name="update">The update.</param>
    /// <param name="before">The cluster state before the update; null for the first update.</param>
    public static IEnumerable<string> Describe(PictureUpdate update, ClusterPicture? before)
    {
        if (update.Step == WatchStep.Picture)
        {
            // The update contains the full state, not only the changes.
            return [DescribeFullState(update.Picture, isFirst: before is null)];
        }

        if (update.Step == WatchStep.Progress)
        {
            return ["up to date"];
        }

        var baseline = before ?? update.Picture;
        return DescribeWorkers(update.Changes, baseline)
            .Concat(DescribeCollections(update.Changes, baseline))
            .Concat(DescribeShards(update.Changes, baseline))
            .Concat(update.Changes.Nodes.Select(DescribeNode))
            .Concat(update.Changes.RemovedNodeIds.Select(id => $"node {id} removed"))
            .Concat(DescribeSettings(update.Changes, baseline));
    }

    private static string DescribeFullState(ClusterPicture picture, bool isFirst)
    {
        var counts = string.Join(
            ", ",
            Plural.Of(picture.Workers.Count, "worker"),
            Plural.Of(picture.Collections.Count, "collection"),
            Plural.Of(picture.Shards.Count, "shard"),
            Plural.Of(picture.Nodes.Count, "node"));
        return isFirst ? $"now {counts}" : $"the watch fell behind; the cluster now has {counts}";
    }

    private static IEnumerable<string> DescribeWorkers(StateView changes, ClusterPicture before)
    {
        foreach (var worker in changes.Workers)
        {
            if (!before.Workers.TryGetValue(worker.WorkerId, out var oldWorker))
            {
                yield return Markup.Escape($"worker {worker.WorkerId} registered, {worker.GrpcAddress}");
                continue;
            }

            var differences = ListWorkerDifferences(oldWorker, worker);
            if (differences.Count > 0)
            {
                yield return Markup.Escape($"worker {worker.WorkerId}: {string.Join(", ", differences)}");
            }
        }

        foreach (var id in changes.RemovedWorkerIds)
        {
            yield return $"worker {id} removed";
        }
    }

    private static IEnumerable<string> DescribeCollections(StateView changes, ClusterPicture before)
    {
        foreach (var collection in changes.Collections)
        {
            var oldCollection = before.Collections.GetValueOrDefault(collection.Name);
            yield return Markup.Escape(DescribeCollection(oldCollection, collection));
        }

        foreach (var name in changes.RemovedCollections)
        {
            yield return Markup.Escape($"collection {name} deleted");
        }
    }

    private static string DescribeCollection(CollectionView? before, CollectionView after)
    {
        var shape = $"dimension {after.Dimension}, {after.Distance}";
        if (before is null)
        {
            return $"collection {after.Name} created, {shape}";
        }

        // One update can cover several commands.
        if (before.CreatedUnixMs != after.CreatedUnixMs)
        {
            return $"collection {after.Name} deleted and created again, {shape}";
        }

        var differences = new List<string>();
        AddIfChanged(differences, $"{before.ReplicationFactor}", $"{after.ReplicationFactor}", "replication factor ");
        AddIfChanged(differences, FormatProtection(before), FormatProtection(after));
        return differences.Count > 0
            ? $"collection {after.Name}: {string.Join(", ", differences)}"
            : $"collection {after.Name} changed";
    }

    private static IEnumerable<string> DescribeShards(StateView changes, ClusterPicture before)
    {
        foreach (var shard in changes.Shards)
        {
            if (!before.Shards.TryGetValue(shard.ShardId, out var oldShard))
            {
                yield return DescribeShard(shard, $"replicas {FormatReplicas(shard)}");
                continue;
            }

            var differences = ListShardDifferences(oldShard, shard);
            if (differences.Count > 0)
            {
                yield return DescribeShard(shard, string.Join(", ", differences));
            }
        }

        foreach (var id in changes.RemovedShardIds)
        {
            yield return $"shard {id} gone";
        }
    }

    private static string DescribeShard(ShardView shard, string details) =>
        Markup.Escape($"shard {shard.ShardId} of {shard.Collection}: {details}");

    private static string DescribeNode(NodeView node) =>
        Markup.Escape($"node {node.NodeId} announced {node.GrpcAddress}, version {node.Version}");

    private static IEnumerable<string> DescribeSettings(StateView changes, ClusterPicture before)
    {
        foreach (var (name, value) in changes.Settings)
        {
            var oldValue = before.Settings.GetValueOrDefault(name);
            if (oldValue != value)
            {
                yield return $"setting {name}: {oldValue} -> {value}";
            }
        }
    }

    private static List<string> ListWorkerDifferences(WorkerView before, WorkerView after)
    {
        var differences = new List<string>();
        AddIfChanged(differences, before.Health, after.Health);
        AddIfChanged(differences, FormatDraining(before), FormatDraining(after));
        AddIfChanged(differences, FormatMaintenance(before), FormatMaintenance(after));
        AddIfChanged(differences, before.GrpcAddress, after.GrpcAddress, "gRPC address ");
        AddIfChanged(differences, $"{before.Replicas}", $"{after.Replicas}", "replicas ");
        return differences;
    }

    private static List<string> ListShardDifferences(ShardView before, ShardView after)
    {
        var differences = new List<string>();
        AddIfChanged(differences, FormatLeader(before), FormatLeader(after), "leader ");
        AddIfChanged(differences, FormatReplicas(before), FormatReplicas(after), "replicas ");
        AddIfChanged(differences, FormatMarkedWorkers(before), FormatMarkedWorkers(after), "workers missing vectors ");
        AddIfChanged(differences, $"{before.Epoch}", $"{after.Epoch}", "epoch ");
        AddIfChanged(differences, FormatMove(before.Move), FormatMove(after.Move));
        AddIfChanged(differences, FormatRetiring(before), FormatRetiring(after));
        return differences;
    }

    private static string FormatDraining(WorkerView worker) => worker.Draining ? "draining" : "not draining";

    private static string FormatMaintenance(WorkerView worker) =>
        worker.InMaintenance ? "in maintenance" : "in service";

    private static string FormatProtection(CollectionView collection) =>
        collection.DeleteProtected ? "protected" : "not protected";

    private static string FormatLeader(ShardView shard) => Display.FormatWorkerOrDash(shard.LeaderId);

    private static string FormatReplicas(ShardView shard) => string.Join(',', shard.Replicas);

    private static string FormatMarkedWorkers(ShardView shard) => shard.MarkedWorkerIds.Count == 0 ? "-" : string.Join(',', shard.MarkedWorkerIds);

    private static string FormatMove(MoveView? move) => move switch
    {
        null => "no move",
        // A worker id of 0 means that the move only removes a replica, or only adds a replica.
        { TargetWorkerId: 0 } => $"{move.Kind} from {move.SourceWorkerId} {move.Phase}",
        { SourceWorkerId: 0 } => $"{move.Kind} to {move.TargetWorkerId} {move.Phase}",
        _ => $"{move.Kind} from {move.SourceWorkerId} to {move.TargetWorkerId} {move.Phase}",
    };

    private static string FormatRetiring(ShardView shard) => shard.Retiring ? "retiring" : "serving";

    private static void AddIfChanged(List<string> differences, string before, string after, string prefix = "")
    {
        if (before != after)
        {
            differences.Add($"{prefix}{before} -> {after}");
        }
    }
}
