using System.Diagnostics;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Samples the resources of a cluster's nodes, and turns the samples into figures and charts.</summary>
internal sealed class ResourceHistory(ProcessCluster cluster)
{
    private readonly List<NodeSample>[] nodes = [.. cluster.Nodes.Select(_ => new List<NodeSample>())];
    private readonly Stopwatch stopwatch = Stopwatch.StartNew();

    /// <summary>The latest sample of each node.</summary>
    public IEnumerable<NodeSample> Latest => nodes.Select(samples => samples[^1]);

    /// <summary>The highest resident memory of any node, in megabytes.</summary>
    public double PeakResident => nodes.Max(samples => samples.Max(sample => sample.Resident));

    /// <summary>The largest growth of a node's memory without mapped files in the second half, in percent.</summary>
    public double LargestGrowth => nodes.Max(samples => ComputePercentGrowth(samples[(samples.Count / 2)..]));

    /// <summary>Adds a sample of each node.</summary>
    public async Task SampleAsync(CancellationToken cancellationToken)
    {
        foreach (var (node, samples) in cluster.Nodes.Zip(nodes))
        {
            var directory = cluster.GetDataDirectory(node);
            samples.Add(await NodeSample.MeasureAsync(node, directory, stopwatch.Elapsed, cancellationToken));
        }
    }

    /// <summary>Records a chart of each resource, and its highest value in each quarter of the run.</summary>
    public void Record(ScenarioRun run, string scenarioName)
    {
        Add("memory", "resident memory", "MB", nodes, sample => sample.Resident);
        Add("anonymous", "memory without mapped files", "MB", nodes, sample => sample.Anonymous);
        Add("heap", "heap with garbage", "MB", nodes, sample => sample.Heap);
        Add("live-heap", "live heap", "MB", [.. nodes.Select(SelectAfterFullCollections)], sample => sample.Heap);
        Add("files", "open files", "", nodes, sample => sample.OpenFiles);
        Add("threads", "threads", "", nodes, sample => sample.Threads);
        Add("disk", "data directory", "MB", nodes, sample => sample.Disk);

        void Add(string fileName, string title, string unit, List<NodeSample>[] series, Func<NodeSample, double> read)
        {
            var quarters = series.SelectMany(samples => samples).GroupBy(GetQuarter).OrderBy(quarter => quarter.Key);
            foreach (var quarter in quarters)
            {
                run.Record(new Figure($"{title}, peak of quarter {quarter.Key}", [quarter.Max(read)], unit));
            }

            var lines = series.Select((samples, i) => new ChartLine($"node {i + 1}", GetPeakPerMinute(samples, read)));
            run.Record(new Chart($"{scenarioName}-{fileName}", title, "minutes", unit, false, [.. lines]));
        }

        int GetQuarter(NodeSample sample) => Math.Min(4, 1 + (int)(4 * sample.Minutes / run.Duration.TotalMinutes));
    }

    // Fits a line by least squares, and returns how much it rises from the first sample to the last.
    private static double ComputePercentGrowth(List<NodeSample> samples)
    {
        if (samples.Count < 2)
        {
            throw new InvalidOperationException("the run is too short to measure growth: raise --seconds");
        }

        var meanTime = samples.Average(sample => sample.Minutes);
        var mean = samples.Average(sample => sample.Anonymous);
        var slope = samples.Sum(sample => (sample.Minutes - meanTime) * (sample.Anonymous - mean))
            / samples.Sum(sample => Math.Pow(sample.Minutes - meanTime, 2));
        return 100 * slope * (samples[^1].Minutes - samples[0].Minutes) / mean;
    }

    // Only a full collection shows what is alive. The next sample is an upper limit, because it comes a little later.
    private static List<NodeSample> SelectAfterFullCollections(List<NodeSample> samples) =>
        [.. samples.Where(sample => sample.FullCollections > 0).DistinctBy(sample => sample.FullCollections)];

    private static ChartPoint[] GetPeakPerMinute(List<NodeSample> samples, Func<NodeSample, double> read) =>
    [
        .. samples.GroupBy(sample => (int)sample.Minutes)
            .Select(minute => new ChartPoint(minute.Key, minute.Max(read))),
    ];
}
