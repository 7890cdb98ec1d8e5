using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Takeover;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>
/// The workers and collections to import from the old driver, and any problems that prevent the import.
/// </summary>
internal sealed record ImportReport : Report
{
    private const int MaxShownObstacles = 20;

    /// <summary>The addresses of the old driver.</summary>
    public required string Source { get; init; }

    /// <summary>Whether the import was carried out.</summary>
    public required bool Done { get; init; }

    /// <summary>The revision after the import; 0 if it was not carried out.</summary>
    public long Revision { get; init; }

    /// <summary>The workers.</summary>
    public required ImmutableArray<ImportWorkerRow> Workers { get; init; }

    /// <summary>The collections.</summary>
    public required ImmutableArray<ImportCollectionRow> Collections { get; init; }

    /// <summary>The number of rerankers.</summary>
    public required int Rerankers { get; init; }

    /// <summary>The problems that prevent the import, one sentence each.</summary>
    public required ImmutableArray<string> Obstacles { get; init; }

    /// <summary>Informational notes, one sentence each.</summary>
    public required ImmutableArray<string> Notes { get; init; }

    /// <summary>Whether this is a dry run.</summary>
    public required bool DryRun { get; init; }

    /// <summary>In a dry run, whether the import would be carried out; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? WouldChange => DryRun ? Obstacles.IsEmpty : null;

    /// <inheritdoc/>
    [JsonIgnore]
    public override ExitCode ExitCode => this switch
    {
        { Obstacles.IsEmpty: true } => ExitCode.Done,
        { DryRun: true } => ExitCode.No,
        _ => ExitCode.Refused,
    };

    /// <summary>Creates the report from the old driver's state, before anything is imported.</summary>
    public static ImportReport Of(
        OldClusterState cluster,
        string source,
        bool dryRun,
        ImmutableArray<string> obstacles,
        ImmutableArray<string> notes) => new()
        {
            Source = source,
            DryRun = dryRun,
            Done = false,
            Workers = [.. CreateWorkerRows(cluster)],
            Collections = [.. cluster.Collections.Select(CreateCollectionRow)],
            Rerankers = cluster.Rerankers.Length,
            Obstacles = obstacles,
            Notes = notes,
        };

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        RenderTables(console);
        foreach (var note in Notes)
        {
            console.MarkupLineInterpolated($"[yellow]note[/]    {note}");
        }

        foreach (var obstacle in Obstacles.Take(MaxShownObstacles))
        {
            console.MarkupLineInterpolated($"[red]refused[/] {obstacle}");
        }

        if (Obstacles.Length > MaxShownObstacles)
        {
            var hiddenReasons = Plural.Of(Obstacles.Length - MaxShownObstacles, "more reason");
            console.MarkupLineInterpolated($"[red]refused[/] {hiddenReasons} not shown; use --output json to see all");
        }

        console.WriteLine(GetConclusion());
    }

    private static IEnumerable<ImportWorkerRow> CreateWorkerRows(OldClusterState cluster)
    {
        var shards = cluster.Collections.SelectMany(collection => collection.Shards).ToArray();
        var replicaCountByWorker = shards.SelectMany(shard => shard.Replicas).CountBy(id => id).ToDictionary();
        var leaderCountByWorker = shards.CountBy(shard => shard.LeaderId).ToDictionary();
        foreach (var worker in cluster.Workers.OrderBy(worker => ImportRequestBuilder.ParseId(worker.WorkerId)))
        {
            // A worker with an invalid id prevents the import, but still gets a row.
            var id = ImportRequestBuilder.ParseId(worker.WorkerId) ?? 0;
            var role = OldClusterState.IsSearchOnly(worker) ? "search_only" : "write";
            yield return new ImportWorkerRow(
                worker.WorkerId,
                worker.GrpcAddress,
                worker.RaftAddress,
                role,
                worker.State.ToString().ToLowerInvariant(),
                worker.Healthy,
                Replicas: replicaCountByWorker.GetValueOrDefault(id),
                Leads: leaderCountByWorker.GetValueOrDefault(id));
        }
    }

    private static ImportCollectionRow CreateCollectionRow(GetCollectionStatusResponse collection) => new(
        collection.Name,
        collection.Dimension,
        ImportedDistance.Of(collection.Distance),
        collection.Shards.Count,
        ShardIds: FormatRange(collection.Shards.Select(shard => (ulong)shard.ShardId)),
        Replicas: FormatRange(collection.Shards.Select(shard => (ulong)shard.Replicas.Count)),
        Epochs: FormatRange(collection.Shards.Select(shard => shard.ShardEpoch)));

    private static string FormatRange(IEnumerable<ulong> values)
    {
        var valuesOrZero = values.DefaultIfEmpty(0UL).ToArray();
        var lowest = Display.Format(valuesOrZero.Min());
        var highest = Display.Format(valuesOrZero.Max());
        return lowest == highest ? lowest : $"{lowest} to {highest}";
    }

    private void RenderTables(IAnsiConsole console)
    {
        // "#" marks a right-aligned column of numbers.
        var workers = new TextTable("worker#", "clients", "raft", "role", "state", "health", "replicas#", "leads#");
        foreach (var worker in Workers)
        {
            var health = worker.Healthy ? "healthy" : "unhealthy";
            workers.AddTextRow(
                worker.WorkerId,
                worker.GrpcAddress,
                worker.RaftAddress,
                worker.Role,
                worker.State,
                health,
                Display.Format(worker.Replicas),
                Display.Format(worker.Leads));
        }

        var collections = new TextTable(
            "collection", "dimension#", "distance", "shards#", "shard ids", "replicas", "epochs");
        foreach (var collection in Collections)
        {
            collections.AddTextRow(
                collection.Name,
                Display.Format(collection.Dimension),
                collection.Distance,
                Display.Format(collection.Shards),
                collection.ShardIds,
                collection.Replicas,
                collection.Epochs);
        }

        Display.WriteTable(console, workers);
        Display.WriteTable(console, collections);
    }

    private string GetConclusion() => this switch
    {
        { Obstacles.IsEmpty: false } => $"nothing was imported from {Source}",
        { Done: false } => $"""
            all of this could be imported from {Source} now
            Move soon: with spare workers, the Go driver trades complete copies for empty ones while it runs.
            Before you import, prepare a proxy for each old address: 'vectron-pd haproxy-config --listen HOST:PORT'.
            There is no way back, and a wrong order can delete shards, so follow docs/appendices/migration.md.
            """,
        _ => $"""
            imported from {Source}, revision {Revision}
            Kill the old nodes now, and never start them again: first the others, then the one that the workers use.
            Start the prepared proxies on their addresses at once. Keep the workers and gateways running.
            Then run 'vectron-pd scrub --all': the old driver may have left empty replicas.
            After deletes, a scrub can crash unchanged workers, so read docs/appendices/migration.md first.
            Scheduling is paused. Once all workers are up, run 'vectron-pd scheduling resume all'.
            New collections ignore zones and racks until all workers have restarted.
            If you cannot kill the old nodes right now, leave them running, wipe this cluster and import again.
            """,
    };

    /// <summary>One worker of the old driver. <c>Leads</c> is the number of shards that the worker leads.</summary>
    internal sealed record ImportWorkerRow(
        string WorkerId, string GrpcAddress, string RaftAddress, string Role, string State, bool Healthy, int Replicas, int Leads);

    /// <summary>
    /// One collection. The shard ids, replica counts and epochs are given as ranges from the lowest to the highest
    /// value.
    /// </summary>
    internal sealed record ImportCollectionRow(
        string Name, int Dimension, string Distance, int Shards, string ShardIds, string Replicas, string Epochs);
}
