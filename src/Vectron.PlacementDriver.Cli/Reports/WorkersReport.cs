using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Serialization;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Commands.Workers;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Probing;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Health.Advice;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>Lists the workers with their health and load.</summary>
internal sealed record WorkersReport(long Revision, ImmutableArray<WorkersReport.WorkerRow> Workers) : Report
{
    private const int MaxShardsShown = 5;
    private const string NotReported = "not reported";
    private const string FullSnapshots = "full_snapshots";

    // A trailing '#' in a name marks a right-aligned column of numbers.
    private static readonly Column[] Columns =
    [
        new("worker#", worker => Display.Format(worker.WorkerId)),
        new("clients", worker => worker.GrpcAddress),
        new("raft", worker => worker.RaftAddress, IsOptional: true),
        new("zone", FormatLocation),
        new("pool", FormatPool, IsOptional: true)
        {
            IsNeededBy = worker => worker.Pool is not ("" or PoolsCommand.DefaultPool),
        },
        new("role", worker => worker.Role, IsOptional: true),
        new("health", DescribeHealth),
        new("heard", worker => Display.FormatAge(TimeSpan.FromMilliseconds(worker.HeardAgoMs))),
        new("replicas#", worker => Display.Format(worker.Replicas)),
        new("leads#", worker => Display.Format(worker.Leads)),
        new("vectors#", FormatVectorCount, IsOptional: true) { IsNeededBy = worker => worker.Bytes is not null },
        new("bytes#", FormatBytes, IsOptional: true) { IsNeededBy = worker => worker.Bytes is not null },
        new("cpu#", worker => FormatPercentIfHealthy(worker, worker.CpuPercent), IsOptional: true),
        new("memory#", worker => FormatPercentIfHealthy(worker, worker.MemoryPercent), IsOptional: true),
        new("disk#", worker => FormatPercent(worker.DiskPercent), IsOptional: true),
        new("capabilities", FormatCapabilities, IsOptional: true),
    ];

    /// <summary>Whether the table also shows the optional columns.</summary>
    [JsonIgnore]
    public bool ShowAllColumns { get; init; }

    /// <summary>Creates the report from a cluster state.</summary>
    /// <param name="picture">A snapshot of the cluster.</param>
    /// <param name="scheduling">Lists the workers whose assignment lists are too large to deliver.</param>
    public static WorkersReport Of(ClusterPicture picture, GetSchedulingResponse scheduling)
    {
        var shards = picture.Shards.Values.Where(shard => !shard.Retiring);
        var leaderCounts = shards.Where(shard => shard.Health.HasLeader)
            .CountBy(shard => shard.LeaderId)
            .ToDictionary();
        var incompleteCounts = shards.SelectMany(shard => shard.Health.IncompleteWorkerIds)
            .CountBy(id => id)
            .ToDictionary();
        var rows = picture.Workers.Values.Select(worker => CreateRow(
            worker,
            picture.ClockUnixMs,
            leads: worker.SkippedLeads + leaderCounts.GetValueOrDefault(worker.WorkerId),
            incompleteCopies: incompleteCounts.GetValueOrDefault(worker.WorkerId),
            isListTooLong: scheduling.WorkersWithTooLongLists.Contains(worker.WorkerId)));
        return new WorkersReport(picture.Revision, [.. rows]);
    }

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        var columns = Columns
            .Where(column => ShowAllColumns || !column.IsOptional || Workers.Any(column.IsNeededBy))
            .ToArray();
        var table = new TextTable([.. columns.Select(column => column.Name)]);
        foreach (var worker in Workers)
        {
            table.AddTextRow([.. columns.Select(column => column.FormatCell(worker))]);
        }

        Display.WriteTable(console, table);
        if (ShowAllColumns && Workers.Any(worker => worker.DiskPercent is null))
        {
            console.WriteLine("Where disk use is not reported, watch the worker's disk yourself.");
        }

        if (FindWorkersLeftUnchanged() is { Length: > 0 } ids)
        {
            console.WriteLine($"{WorkerNames.Of(ids, "does", "do")} not announce {FullSnapshots}, unlike the others");
        }

        foreach (var worker in Workers.Where(worker => GetProblems(worker).Any()))
        {
            console.WriteLine($"worker {worker.WorkerId}: {string.Join("; ", GetProblems(worker))}");
        }
    }

    // Snapshots matter only to workers that can hold replicas.
    private ulong[] FindWorkersLeftUnchanged()
    {
        var byAnnouncement = Workers.Where(worker => worker is { Role: "write", State: not StatusWords.StateRetired })
            .ToLookup(worker => worker.Capabilities.Contains(FullSnapshots), worker => worker.WorkerId);
        return byAnnouncement.Contains(true) ? [.. byAnnouncement[false]] : [];
    }

    private static WorkerRow CreateRow(
        WorkerView worker, long nowUnixMs, int leads, int incompleteCopies, bool isListTooLong)
    {
        var role = worker.SearchOnly ? "search_only" : "write";
        var sent = worker.Load;
        var load = MeasuredLoad.Of(
            sent.CpuMilliPercent, sent.MemoryMilliPercent, sent.DiskMilliPercent, sent.VectorCount);
        return new WorkerRow(
            worker.WorkerId,
            worker.GrpcAddress,
            worker.RaftAddress,
            role,
            worker.Region,
            worker.Zone,
            worker.Rack,
            worker.State,
            worker.Healthy,
            worker.LastHeartbeatUnixMs,
            HeardAgoMs: Math.Max(0, nowUnixMs - worker.LastHeartbeatUnixMs),
            worker.Replicas,
            leads,
            worker.Size?.Vectors ?? load.Vectors,
            CpuPercent: worker.Healthy ? load.CpuPercent : null,
            MemoryPercent: worker.Healthy ? load.MemoryPercent : null,
            load.DiskPercent,
            worker.StrangeShardId,
            [.. worker.HungShards],
            isListTooLong,
            worker.ShowsLaterState,
            worker.Health,
            [.. GetModes(worker)],
            incompleteCopies,
            [.. worker.Capabilities],
            worker.Pool,
            worker.Size?.Bytes);
    }

    private static IEnumerable<string> GetModes(WorkerView worker)
    {
        if (worker.Suspect)
        {
            yield return "suspect";
        }

        if (worker.Draining)
        {
            yield return "draining";
        }

        if (worker.InMaintenance)
        {
            yield return "in maintenance";
        }
    }

    private static string FormatLocation(WorkerRow worker)
    {
        string[] parts = [worker.Region, worker.Zone, worker.Rack];
        return string.Join('/', parts.Where(part => part.Length > 0));
    }

    private static string DescribeHealth(WorkerRow worker)
    {
        List<string> parts = [worker.Health];
        foreach (var mode in worker.Modes)
        {
            var isDrained = mode == "draining" && worker.Replicas == 0;
            var shownMode = isDrained ? "drained" : mode;
            parts.Add(shownMode);
        }

        if (worker.IncompleteCopies > 0)
        {
            var noun = worker.IncompleteCopies == 1 ? "copy" : "copies";
            parts.Add($"{worker.IncompleteCopies} unverified or incomplete {noun}");
        }

        return string.Join(", ", parts);
    }

    private static IEnumerable<string> GetProblems(WorkerRow worker)
    {
        var runsStrangeShard = worker.StrangeShardId != 0;
        if (worker.ShowsLaterState)
        {
            yield return "reports a newer state than the driver has, so it gets empty assignment lists";
        }
        else if (runsStrangeShard)
        {
            yield return $"runs shard {worker.StrangeShardId}, which was never assigned to it";
        }

        if (!worker.HungShards.IsEmpty)
        {
            var shownIds = string.Join(", ", worker.HungShards.Take(MaxShardsShown));
            var ellipsis = worker.HungShards.Length > MaxShardsShown ? ", …" : "";
            yield return $"does not serve {worker.HungShards.Length} of its shards: {shownIds}{ellipsis}";
        }

        if (worker.ListTooLong)
        {
            yield return "its assignment list is larger than 4 MiB, so it cannot be delivered";
        }
    }

    private static string FormatCapabilities(WorkerRow worker) =>
        worker.Capabilities.IsEmpty ? "-" : string.Join(',', worker.Capabilities);

    private static string FormatPool(WorkerRow worker) => worker.Pool.Length == 0 ? "-" : worker.Pool;

    private static string FormatBytes(WorkerRow worker) =>
        worker.Bytes is { } bytes ? Display.FormatBytes(bytes) : NotReported;

    private static string FormatVectorCount(WorkerRow worker) =>
        worker.Vectors is { } count ? Display.Format(count) : NotReported;

    private static string FormatPercentIfHealthy(WorkerRow worker, double? value) =>
        worker.Healthy ? FormatPercent(value) : "-";

    private static string FormatPercent(double? value) =>
        value is null ? NotReported : string.Create(CultureInfo.InvariantCulture, $"{value:0}%");

    private sealed record Column(string Name, Func<WorkerRow, string> FormatCell, bool IsOptional = false)
    {
        /// <summary>An optional column is also shown if this is true of any worker.</summary>
        public Func<WorkerRow, bool> IsNeededBy { get; init; } = _ => false;
    }

    /// <summary>
    /// One worker. <c>State</c> and <c>Healthy</c> are kept for existing scripts; new scripts should use <c>Health</c>
    /// and <c>Modes</c>.
    /// </summary>
    /// <param name="WorkerId">The worker's id.</param>
    /// <param name="GrpcAddress">The address that clients call.</param>
    /// <param name="RaftAddress">The address that other workers call.</param>
    /// <param name="Role">Either "write" or "search_only".</param>
    /// <param name="Region">The worker's region.</param>
    /// <param name="Zone">The worker's zone.</param>
    /// <param name="Rack">The worker's rack.</param>
    /// <param name="State">The worker's lifecycle state.</param>
    /// <param name="Healthy">Whether the worker is sending heartbeats.</param>
    /// <param name="LastHeartbeatUnixMs">The time of the last heartbeat.</param>
    /// <param name="HeardAgoMs">The time since the last heartbeat.</param>
    /// <param name="Replicas">The number of replicas on the worker.</param>
    /// <param name="Leads">The number of shards that the worker leads.</param>
    /// <param name="Vectors">The number of vectors on the worker; null if it is not reported.</param>
    /// <param name="CpuPercent">The CPU usage; null if it is not reported, or the worker is silent.</param>
    /// <param name="MemoryPercent">The memory usage; null if it is not reported, or the worker is silent.</param>
    /// <param name="DiskPercent">The disk usage at the last heartbeat; null if it is not reported.</param>
    /// <param name="StrangeShardId">A shard that the worker runs but that was never assigned to it; 0 for none.</param>
    /// <param name="HungShards">The shards whose replicas on this worker are hung.</param>
    /// <param name="ListTooLong">Whether the worker's assignment list is too large to deliver.</param>
    /// <param name="ShowsLaterState">Whether the worker reports a newer state than the driver has.</param>
    /// <param name="Health">The worker's health status.</param>
    /// <param name="Modes">Additional states, such as "suspect", "draining" or "in maintenance".</param>
    /// <param name="IncompleteCopies">The number of its copies that are marked, or have probably missed writes.</param>
    /// <param name="Capabilities">What the worker announces, such as "full_snapshots".</param>
    /// <param name="Pool">The worker's pool; empty for a search-only worker.</param>
    /// <param name="Bytes">The size of its vectors; null if it is not reported.</param>
    internal sealed record WorkerRow(
        ulong WorkerId,
        string GrpcAddress,
        string RaftAddress,
        string Role,
        string Region,
        string Zone,
        string Rack,
        string State,
        bool Healthy,
        long LastHeartbeatUnixMs,
        long HeardAgoMs,
        int Replicas,
        int Leads,
        long? Vectors,
        double? CpuPercent,
        double? MemoryPercent,
        double? DiskPercent,
        ulong StrangeShardId,
        ImmutableArray<ulong> HungShards,
        bool ListTooLong,
        bool ShowsLaterState,
        string Health,
        ImmutableArray<string> Modes,
        int IncompleteCopies,
        ImmutableArray<string> Capabilities,
        string Pool,
        long? Bytes);
}
