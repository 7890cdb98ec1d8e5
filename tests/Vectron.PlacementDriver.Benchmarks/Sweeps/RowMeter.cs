using System.Diagnostics;
using Vectron.PlacementDriver.Benchmarks.Sweeps.Rows;

namespace Vectron.PlacementDriver.Benchmarks.Sweeps;

/// <summary>Measures the processor time of a row.</summary>
internal sealed class RowMeter(SweepSite site, CancellationToken cancellationToken)
{
    // A node counts as idle once it uses less than this in a whole pause.
    private const double IdleMs = 0.3;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(3);
    private static readonly TimeSpan LongestWait = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LongestRepeated = TimeSpan.FromMilliseconds(300);

    /// <summary>Runs a quick row twice and takes the lower times, because garbage collections add noise.</summary>
    public async Task<RowCost> MeasureAsync(SweepRow row)
    {
        var start = Stopwatch.GetTimestamp();
        var first = await MeasureOnceAsync(row);
        if (row.RunsOnce || Stopwatch.GetElapsedTime(start) > LongestRepeated)
        {
            return first;
        }

        var second = await MeasureOnceAsync(row);
        return new RowCost(Math.Min(first.NodeMs, second.NodeMs), Math.Min(first.CommandMs, second.CommandMs));
    }

    private async Task<RowCost> MeasureOnceAsync(SweepRow row)
    {
        try
        {
            await site.BeginRowAsync(row);
            await RunAsync(row.Setup);
            var nodeBefore = await WaitUntilIdleAsync();
            var commandsBefore = ProcessorClock.OfEndedChildren();
            await row.Run(site);
            var commandMs = ProcessorClock.OfEndedChildren() - commandsBefore;

            // What the node does right after its answer also belongs to the row.
            var nodeMs = await WaitUntilIdleAsync() - nodeBefore;
            await RunAsync(row.Cleanup);
            return new RowCost(nodeMs, commandMs);
        }
        finally
        {
            await site.EndRowAsync();
        }
    }

    private async Task RunAsync(IEnumerable<Func<ISweepSite, Task>> steps)
    {
        foreach (var step in steps)
        {
            await step(site);
        }
    }

    // Returns the node's processor time.
    private async Task<double> WaitUntilIdleAsync()
    {
        var start = Stopwatch.GetTimestamp();
        double earlier;
        var used = ProcessorClock.OfProcess(site.Node.ProcessId);
        do
        {
            await Task.Delay(Pause, cancellationToken);
            (earlier, used) = (used, ProcessorClock.OfProcess(site.Node.ProcessId));
        }
        while (used - earlier > IdleMs && Stopwatch.GetElapsedTime(start) < LongestWait);
        return used;
    }
}
