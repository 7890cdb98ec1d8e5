using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Serialization;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The workers.</summary>
internal sealed record WorkersReport(long Revision, ImmutableArray<WorkersReport.WorkerRow> Workers) : Report
{
    private const int MaxShown = 5;

    private static readonly (string Name, bool IsWide, Func<WorkerRow, string> Cell)[] Columns =
    [
        ("worker#", false, worker => Sheet.Of(worker.WorkerId)),
        ("clients", false, worker => worker.GrpcAddress),
        ("raft", true, worker => worker.RaftAddress),
        ("zone", false, worker => string.Join('/', new[] { worker.Region, worker.Zone, worker.Rack }.Where(part => part.Length > 0))),
        ("role", true, worker => worker.Role),
        ("health", false, worker => string.Join(", ", worker.Modes.Prepend(worker.Health))),
        ("heard", false, worker => Sheet.Age(TimeSpan.FromMilliseconds(worker.HeardAgoMs))),
        ("replicas#", false, worker => Sheet.Of(worker.Replicas)),
        ("leads#", false, worker => Sheet.Of(worker.Leads)),
        ("vectors#", true, worker => Sheet.Of(worker.Vectors)),
        ("cpu#", true, worker => Percent(worker.CpuPercent)),
        ("memory#", true, worker => Percent(worker.MemoryPercent)),
        ("disk#", true, worker => Percent(worker.DiskPercent)),
    ];

    /// <summary>Whether the table has all columns.</summary>
    [JsonIgnore]
    public bool Wide { get; init; }

    /// <summary>Creates the report from a cluster state.</summary>
    /// <param name="picture">The state.</param>
    /// <param name="scheduling">Lists the workers whose assignment lists are too large to deliver.</param>
    public static WorkersReport Of(ClusterPicture picture, GetSchedulingResponse scheduling)
    {
        var leads = picture.Shards.Values.Where(shard => !shard.Retiring)
            .GroupBy(shard => shard.LeaderId).ToDictionary(group => group.Key, group => group.Count());
        return new WorkersReport(picture.Revision, [.. picture.Workers.Values.Select(worker => new WorkerRow(
            worker.WorkerId,
            worker.GrpcAddress,
            worker.RaftAddress,
            worker.SearchOnly ? "search_only" : "write",
            worker.Region,
            worker.Zone,
            worker.Rack,
            worker.State,
            worker.Healthy,
            worker.LastHeartbeatUnixMs,
            Math.Max(0, picture.ClockUnixMs - worker.LastHeartbeatUnixMs),
            worker.Replicas,
            leads.GetValueOrDefault(worker.WorkerId),
            worker.Load.VectorCount,
            worker.Load.CpuMilliPercent / 1000.0,
            worker.Load.MemoryMilliPercent / 1000.0,
            worker.Load.DiskMilliPercent / 1000.0,
            worker.StrangeShardId,
            [.. worker.HungShards],
            scheduling.WorkersWithTooLongLists.Contains(worker.WorkerId),
            worker.ShowsLaterState,
            worker.Health.Length > 0 ? worker.Health : ReportedHealth.Unknown,
            [.. ModesOf(worker)]))]);
    }

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        var columns = Columns.Where(column => Wide || !column.IsWide).ToArray();
        var table = Sheet.Create([.. columns.Select(column => column.Name)]);
        foreach (var worker in Workers)
        {
            table.Add([.. columns.Select(column => column.Cell(worker))]);
        }

        Sheet.Write(console, table);
        foreach (var worker in Workers.Where(worker => Problems(worker).Any()))
        {
            console.WriteLine($"worker {worker.WorkerId}: {string.Join("; ", Problems(worker))}");
        }
    }

    private static IEnumerable<string> ModesOf(WorkerView worker)
    {
        // An older node reports no health, so show the worker's state instead.
        if (worker.Health.Length == 0)
        {
            yield return worker.State;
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

    private static IEnumerable<string> Problems(WorkerRow worker)
    {
        if (worker.StrangeShardId != 0 && !worker.ShowsLaterState)
        {
            yield return $"runs shard {worker.StrangeShardId}, which was never assigned to it";
        }

        if (worker.ShowsLaterState)
        {
            yield return "reports a newer state than the driver has, so it gets empty lists";
        }

        if (!worker.HungShards.IsEmpty)
        {
            yield return $"does not serve {worker.HungShards.Length} of its shards: {string.Join(", ", worker.HungShards.Take(MaxShown))}"
                + (worker.HungShards.Length > MaxShown ? ", …" : "");
        }

        if (worker.ListTooLong)
        {
            yield return "its assignment list is larger than 4 MiB, so it cannot be delivered";
        }
    }

    private static string Percent(double value) => string.Create(CultureInfo.InvariantCulture, $"{value:0}%");

    /// <summary>
    /// One worker. <c>State</c> and <c>Healthy</c> are kept for existing scripts; new scripts should use <c>Health</c>
    /// and <c>Modes</c>.
    /// </summary>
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
        long Vectors,
        double CpuPercent,
        double MemoryPercent,
        double DiskPercent,
        ulong StrangeShardId,
        ImmutableArray<ulong> HungShards,
        bool ListTooLong,
        bool ShowsLaterState,
        string Health,
        ImmutableArray<string> Modes);
}
