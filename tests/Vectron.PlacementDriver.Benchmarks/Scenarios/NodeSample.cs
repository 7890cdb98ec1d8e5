using System.Globalization;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>The resources that a node uses at one moment. Sizes are in megabytes.</summary>
internal sealed record NodeSample
{
    private const double BytesPerMegabyte = 1_000_000;

    // A stall of the machine must not end a run of an hour.
    private static readonly HttpClient Http = new() { Timeout = TimeSpan.FromMinutes(5) };

    /// <summary>The time since the start of the run.</summary>
    public required double Minutes { get; init; }

    /// <summary>The resident memory.</summary>
    public required double Resident { get; init; }

    /// <summary>The resident memory, excluding mapped files.</summary>
    public required double Anonymous { get; init; }

    /// <summary>The objects on the heap after the last garbage collection. Only a full one frees old objects.</summary>
    public required double Heap { get; init; }

    /// <summary>The number of full garbage collections so far.</summary>
    public required double FullCollections { get; init; }

    /// <summary>The size of the files in the data directory.</summary>
    public required double Disk { get; init; }

    /// <summary>The number of open files, including sockets.</summary>
    public required int OpenFiles { get; init; }

    /// <summary>The number of threads.</summary>
    public required int Threads { get; init; }

    /// <summary>Measures a running node.</summary>
    public static async Task<NodeSample> MeasureAsync(
        DriverProcess node, string dataDirectory, TimeSpan elapsed, CancellationToken cancellationToken)
    {
        var page = await Http.GetStringAsync(new Uri($"http://{node.Addresses.Http}/metrics"), cancellationToken);
        var metrics = page.Split('\n');
        var heapBytes = SumSeries(metrics, "dotnet_gc_last_collection_heap_size_bytes");
        var freeBytes = SumSeries(metrics, "dotnet_gc_last_collection_heap_fragmentation_size_bytes");

        // The node may delete a file after it was listed. Exists also reads the length, and caches it.
        var files = new DirectoryInfo(dataDirectory).EnumerateFiles("*", SearchOption.AllDirectories);
        return new NodeSample
        {
            Minutes = elapsed.TotalMinutes,
            Resident = ProcessUsage.GetResidentMegabytes(node.ProcessId),
            Anonymous = ProcessUsage.GetAnonymousMegabytes(node.ProcessId),
            Heap = (heapBytes - freeBytes) / BytesPerMegabyte,
            FullCollections = SumSeries(metrics, "dotnet_gc_collections_total", label: "\"gen2\""),
            Disk = files.Where(file => file.Exists).Sum(file => file.Length) / BytesPerMegabyte,
            OpenFiles = ProcessUsage.GetHandleCount(node.ProcessId),
            Threads = ProcessUsage.GetThreadCount(node.ProcessId),
        };
    }

    /// <inheritdoc/>
    public override string ToString() => FormattableString.Invariant(
        $"{Resident:F0} MB resident, {Heap:F1} MB heap, {OpenFiles} files, {Disk:F1} MB disk");

    // A line has the form: name{labels} value [timestamp]
    private static double SumSeries(string[] metrics, string name, string label = "")
    {
        var values = metrics
            .Where(line => line.StartsWith(name + "{", StringComparison.Ordinal))
            .Where(line => line.Contains(label, StringComparison.Ordinal))
            .Select(line => double.Parse(line.Split("} ")[^1].Split(' ')[0], CultureInfo.InvariantCulture))
            .ToList();
        return values.Count > 0 ? values.Sum() : throw new InvalidOperationException($"the node has no metric {name}");
    }
}
