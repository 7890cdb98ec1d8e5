using Spectre.Console;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>Formats the changes in a watch update as lines of Spectre.Console markup.</summary>
internal static class WatchUpdateFormatter
{
    /// <summary>Returns one line for each change.</summary>
    /// <param name="update">The update.</param>
    /// <param name="before">The cluster state before the update; null for the first update.</param>
    public static IEnumerable<string> Describe(PictureUpdate update, ClusterPicture? before) => update.Step switch
    {
        // The update contains the full state, not only the changes.
        WatchStep.Picture => [DescribeFullState(update.Picture, isFirst: before is null)],
        WatchStep.Progress => ["up to date"],
        _ => DescribeChanges(update.Changes, before ?? update.Picture),
    };

    private static string DescribeFullState(ClusterPicture picture, bool isFirst) =>
        $"{(isFirst ? "now" : "the watch fell behind; the cluster now has")} {Plural.Of(picture.Workers.Count, "worker")}, {Plural.Of(picture.Collections.Count, "collection")}, "
        + $"{Plural.Of(picture.Shards.Count, "shard")}, {Plural.Of(picture.Nodes.Count, "node")}";

    private static IEnumerable<string> DescribeChanges(StateView changes, ClusterPicture before) =>
        changes.Workers.Select(worker => Describe(worker, before.Workers.GetValueOrDefault(worker.WorkerId)))
            .Concat(changes.RemovedWorkerIds.Select(id => $"worker {id} removed"))
            .Concat(changes.Collections.Select(collection => Escape(
                $"collection {collection.Name} created, dimension {collection.Dimension}, {collection.Distance}")))
            .Concat(changes.RemovedCollections.Select(name => Escape($"collection {name} deleted")))
            .Concat(changes.Shards.Select(shard => Describe(shard, before.Shards.GetValueOrDefault(shard.ShardId))))
            .Concat(changes.RemovedShardIds.Select(id => $"shard {id} gone"))
            .Concat(changes.Nodes.Select(node => Escape($"node {node.NodeId} announced {node.GrpcAddress}, version {node.Version}")))
            .Concat(changes.Settings.Where(setting => before.Settings.GetValueOrDefault(setting.Key) != setting.Value)
                .Select(setting => $"setting {setting.Key}: {before.Settings.GetValueOrDefault(setting.Key)} -> {setting.Value}"))
            // Describe returns an empty line if none of the displayed fields has changed.
            .Where(line => line.Length > 0);

    private static string Describe(WorkerView after, WorkerView? before)
    {
        if (before is null)
        {
            return Escape($"worker {after.WorkerId} registered, {after.GrpcAddress}");
        }

        var differences = new List<string>();
        AddIfChanged(differences, "", GetStatus(before), GetStatus(after));
        AddIfChanged(differences, "", before.Draining ? "draining" : "not draining", after.Draining ? "draining" : "not draining");
        AddIfChanged(differences, "", before.InMaintenance ? "in maintenance" : "in service", after.InMaintenance ? "in maintenance" : "in service");
        AddIfChanged(differences, "gRPC address ", before.GrpcAddress, after.GrpcAddress);
        AddIfChanged(differences, "replicas ", $"{before.Replicas}", $"{after.Replicas}");
        return differences.Count == 0 ? "" : Escape($"worker {after.WorkerId}: {string.Join(", ", differences)}");
    }

    private static string Describe(ShardView after, ShardView? before)
    {
        var replicas = string.Join(',', after.Replicas);
        if (before is null)
        {
            return Escape($"shard {after.ShardId} of {after.Collection}: replicas {replicas}");
        }

        var differences = new List<string>();
        AddIfChanged(differences, "leader ", FormatLeader(before), FormatLeader(after));
        AddIfChanged(differences, "replicas ", string.Join(',', before.Replicas), replicas);
        AddIfChanged(differences, "workers missing vectors ", FormatMarkedWorkers(before), FormatMarkedWorkers(after));
        AddIfChanged(differences, "epoch ", $"{before.Epoch}", $"{after.Epoch}");
        AddIfChanged(differences, "", Describe(before.Move), Describe(after.Move));
        AddIfChanged(differences, "", before.Retiring ? "retiring" : "serving", after.Retiring ? "retiring" : "serving");
        return differences.Count == 0 ? "" : Escape($"shard {after.ShardId} of {after.Collection}: {string.Join(", ", differences)}");
    }

    // Older nodes do not report health, so fall back to the worker's state.
    private static string GetStatus(WorkerView worker) => worker switch
    {
        { Health.Length: > 0 } => worker.Health,
        { Healthy: true } => worker.State,
        _ => $"{worker.State} without heartbeats",
    };

    private static string FormatLeader(ShardView shard) => shard.LeaderId == 0 ? "-" : $"{shard.LeaderId}";

    private static string FormatMarkedWorkers(ShardView shard) => shard.MarkedWorkerIds.Count == 0 ? "-" : string.Join(',', shard.MarkedWorkerIds);

    private static string Describe(MoveView? move) => move switch
    {
        null => "no move",
        // A worker id of 0 means that the move only removes a replica, or only adds a replica.
        { TargetWorkerId: 0 } => $"{move.Kind} from {move.SourceWorkerId} {move.Phase}",
        { SourceWorkerId: 0 } => $"{move.Kind} to {move.TargetWorkerId} {move.Phase}",
        _ => $"{move.Kind} from {move.SourceWorkerId} to {move.TargetWorkerId} {move.Phase}",
    };

    private static void AddIfChanged(List<string> differences, string name, string before, string after)
    {
        if (before != after)
        {
            differences.Add($"{name}{before} -> {after}");
        }
    }

    private static string Escape(string text) => Markup.Escape(text);
}
