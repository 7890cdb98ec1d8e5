using Spectre.Console;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>Describes the changes of a watch update in sentences, as markup.</summary>
internal static class ChangeLines
{
    /// <summary>Returns one sentence for each change.</summary>
    /// <param name="update">The update.</param>
    /// <param name="before">The cluster state before the update; null for the first update.</param>
    public static IEnumerable<string> Of(PictureUpdate update, ClusterPicture? before) => update.Step switch
    {
        WatchStep.Picture => [PictureLine(update.Picture, before is null)],
        WatchStep.Progress => ["up to date"],
        _ => Changes(update.Changes, before ?? update.Picture),
    };

    private static string PictureLine(ClusterPicture picture, bool isFirst) =>
        $"{(isFirst ? "now" : "fell behind; now")} {picture.Workers.Count} workers, {picture.Collections.Count} collections, "
        + $"{picture.Shards.Count} shards, {picture.Nodes.Count} nodes";

    private static IEnumerable<string> Changes(StateView changes, ClusterPicture before) =>
        changes.Workers.Select(worker => Of(worker, before.Workers.GetValueOrDefault(worker.WorkerId)))
            .Concat(changes.RemovedWorkerIds.Select(id => $"worker {id} removed"))
            .Concat(changes.Collections.Select(collection => Escape(
                $"collection {collection.Name} created, dimension {collection.Dimension}, {collection.Distance}")))
            .Concat(changes.RemovedCollections.Select(name => Escape($"collection {name} deleted")))
            .Concat(changes.Shards.Select(shard => Of(shard, before.Shards.GetValueOrDefault(shard.ShardId))))
            .Concat(changes.RemovedShardIds.Select(id => $"shard {id} gone"))
            .Concat(changes.Nodes.Select(node => Escape($"node {node.NodeId} announced {node.GrpcAddress}, version {node.Version}")))
            .Concat(changes.Settings.Where(setting => before.Settings.GetValueOrDefault(setting.Key) != setting.Value)
                .Select(setting => $"setting {setting.Key}: {before.Settings.GetValueOrDefault(setting.Key)} -> {setting.Value}"))
            .Where(line => line.Length > 0);

    private static string Of(WorkerView after, WorkerView? before)
    {
        if (before is null)
        {
            return Escape($"worker {after.WorkerId} registered, {after.GrpcAddress}");
        }

        var differences = new List<string>();
        Add(differences, "", StatusOf(before), StatusOf(after));
        Add(differences, "", before.Draining ? "draining" : "not draining", after.Draining ? "draining" : "not draining");
        Add(differences, "", before.InMaintenance ? "in maintenance" : "in service", after.InMaintenance ? "in maintenance" : "in service");
        Add(differences, "gRPC address ", before.GrpcAddress, after.GrpcAddress);
        Add(differences, "replicas ", $"{before.Replicas}", $"{after.Replicas}");
        return differences.Count == 0 ? "" : Escape($"worker {after.WorkerId}: {string.Join(", ", differences)}");
    }

    private static string Of(ShardView after, ShardView? before)
    {
        var replicas = string.Join(',', after.Replicas);
        if (before is null)
        {
            return Escape($"shard {after.ShardId} of {after.Collection}: replicas {replicas}");
        }

        var differences = new List<string>();
        Add(differences, "leader ", FormatLeader(before), FormatLeader(after));
        Add(differences, "replicas ", string.Join(',', before.Replicas), replicas);
        Add(differences, "workers missing vectors ", MarkedWorkers(before), MarkedWorkers(after));
        Add(differences, "epoch ", $"{before.Epoch}", $"{after.Epoch}");
        Add(differences, "", Of(before.Move), Of(after.Move));
        Add(differences, "", before.Retiring ? "retiring" : "serving", after.Retiring ? "retiring" : "serving");
        return differences.Count == 0 ? "" : Escape($"shard {after.ShardId} of {after.Collection}: {string.Join(", ", differences)}");
    }

    // An older node reports no health.
    private static string StatusOf(WorkerView worker) => worker.Health.Length > 0 ? worker.Health : $"{worker.State}{(worker.Healthy ? "" : " without heartbeats")}";

    private static string FormatLeader(ShardView shard) => shard.LeaderId == 0 ? "-" : $"{shard.LeaderId}";

    private static string MarkedWorkers(ShardView shard) => shard.MarkedWorkerIds.Count == 0 ? "-" : string.Join(',', shard.MarkedWorkerIds);

    private static string Of(MoveView? move) => move switch
    {
        null => "no move",
        { TargetWorkerId: 0 } => $"{move.Kind} from {move.SourceWorkerId} {move.Phase}",
        { SourceWorkerId: 0 } => $"{move.Kind} to {move.TargetWorkerId} {move.Phase}",
        _ => $"{move.Kind} from {move.SourceWorkerId} to {move.TargetWorkerId} {move.Phase}",
    };

    private static void Add(List<string> differences, string name, string before, string after)
    {
        if (before != after)
        {
            differences.Add($"{name}{before} -> {after}");
        }
    }

    private static string Escape(string text) => Markup.Escape(text);
}
