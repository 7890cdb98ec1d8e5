using Spectre.Console;
using System.Collections.Immutable;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>Lists the pools, with what each holds and what more fits.</summary>
internal sealed record PoolsReport(long Revision, ImmutableArray<PoolsReport.PoolRow> Pools) : Report
{
    private const string Unknown = "unknown";
    private const int MaxShownMembers = 8;

    /// <summary>Creates the report from a response.</summary>
    public static PoolsReport Of(ListPoolsResponse response) =>
        new(response.Revision, [.. response.Pools.Select(CreateRow)]);

    public override void Render(IAnsiConsole console)
    {
        var table = new TextTable(
            ["pool", "workers", "collections#", "vectors#", "bytes#", "disk used#", "disk free#", "room for a loss"]);
        foreach (var pool in Pools)
        {
            table.AddTextRow(
            [
                pool.Name,
                pool.WorkerIds.IsEmpty ? "-" : Shorten([.. pool.WorkerIds.Select(Display.Format)], ","),
                Display.Format(pool.Collections),
                pool.Vectors is { } vectors ? Display.Format(vectors) : Unknown,
                FormatBytes(pool.Bytes),
                FormatBytes(pool.DiskUsedBytes),
                FormatBytes(pool.DiskFreeBytes),
                DescribeRoom(pool),
            ]);
        }

        Display.WriteTable(console, table);
        console.WriteLine("Vectors count once per replica. Disk is free up to the high-water mark.");
        if (Pools.Any(pool => !pool.WorkerIds.IsEmpty && (pool.Vectors is null || pool.DiskFreeBytes is null)))
        {
            console.WriteLine("Workers report sizes only with change 20 of docs/appendices/worker-changes.md.");
        }

        foreach (var pool in Pools.Where(pool => !pool.UnregisteredAddresses.IsEmpty))
        {
            var addresses = Shorten(pool.UnregisteredAddresses, ", ");
            console.WriteLine($"pool {pool.Name}: no worker for replicas is registered at {addresses}");
        }
    }

    private static PoolRow CreateRow(PoolDescription pool) => new(
        pool.Name,
        [.. pool.WorkerIds],
        [.. pool.UnregisteredAddresses],
        pool.Collections,
        pool.Size?.Vectors,
        pool.Size?.Bytes,
        pool.Disks?.UsedBytes,
        pool.Disks?.FreeBytes,
        pool.Disks is { FullestWorkerId: > 0 and var id } ? id : null,
        pool.Disks?.HasFreeBytesAfterLoss,
        pool.Disks is { HasFreeBytesAfterLoss: true } disks ? disks.FreeBytesAfterLoss : null);

    private static string DescribeRoom(PoolRow pool) => pool switch
    {
        { HasRoomForLoss: null } => Unknown,
        { FullestWorkerId: null, HasRoomForLoss: true } => "no replicas yet",
        { FullestWorkerId: null } => "no: it cannot hold its collections",
        { HasRoomForLoss: false } => $"no: the others cannot take the replicas of worker {pool.FullestWorkerId}",
        _ => $"yes: without worker {pool.FullestWorkerId}, {FormatBytes(pool.DiskFreeBytesAfterLoss)} more fit",
    };

    private static string FormatBytes(long? bytes) => bytes is { } known ? Display.FormatBytes(known) : Unknown;

    private static string Shorten(ImmutableArray<string> members, string separator) =>
        string.Join(separator, members.Take(MaxShownMembers))
        + (members.Length > MaxShownMembers ? $" and {members.Length - MaxShownMembers} more" : "");

    /// <summary>One pool. A figure is null if the workers do not report it.</summary>
    /// <param name="Name">The pool's name.</param>
    /// <param name="WorkerIds">The registered members.</param>
    /// <param name="UnregisteredAddresses">The raft addresses of the other members.</param>
    /// <param name="Collections">The number of its collections.</param>
    /// <param name="Vectors">The vectors on its workers, once for each replica.</param>
    /// <param name="Bytes">Their size.</param>
    /// <param name="DiskUsedBytes">The used disk of the workers that are neither down nor draining.</param>
    /// <param name="DiskFreeBytes">What more fits on them below the high-water mark.</param>
    /// <param name="FullestWorkerId">The worker whose replicas take the most disk.</param>
    /// <param name="HasRoomForLoss">Whether the others have room for that worker's replicas.</param>
    /// <param name="DiskFreeBytesAfterLoss">What more would fit then.</param>
    internal sealed record PoolRow(
        string Name,
        ImmutableArray<ulong> WorkerIds,
        ImmutableArray<string> UnregisteredAddresses,
        int Collections,
        long? Vectors,
        long? Bytes,
        long? DiskUsedBytes,
        long? DiskFreeBytes,
        ulong? FullestWorkerId,
        bool? HasRoomForLoss,
        long? DiskFreeBytesAfterLoss);
}
