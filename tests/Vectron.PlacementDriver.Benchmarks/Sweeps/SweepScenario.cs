using System.Globalization;
using Vectron.PlacementDriver.Benchmarks.References;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Benchmarks.Scenarios;
using Vectron.PlacementDriver.Benchmarks.Sweeps.Rows;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Benchmarks.Sweeps;

/// <summary>Finds the calls, commands and pages whose cost grows most with the cluster.</summary>
internal sealed class SweepScenario()
    : Scenario("sweep", "the processor time of every call, command and page, at a usual size and at ten times that")
{
    private const string PagePath = "tests/Vectron.PlacementDriver.Benchmarks/results/sweep.md";

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        var rows = ChooseRows(run.Sweep);
        List<RowGrowth> growths = [];
        List<string> failures = [];
        List<string> notes =
        [
            $"Measured on {Machine.Describe()}",
            $"{Plural.Of(rows.Count, "row")} ran with {await Programs.DescribeAsync()}",
        ];
        foreach (var name in run.Sweep.Shapes.Count > 0 ? run.Sweep.Shapes : SweepShape.All.Keys)
        {
            var usual = SweepShape.All[name](run.Sweep.Percent);
            var tenfold = SweepShape.All[name](10 * run.Sweep.Percent);
            notes.Add($"The shape {name} grows from {usual} to {tenfold}");
            var usualCosts = await MeasureAsync(run, usual, rows, failures);
            foreach (var (row, cost) in await MeasureAsync(run, tenfold, rows, failures))
            {
                if (usualCosts.TryGetValue(row, out var usualCost))
                {
                    growths.Add(new RowGrowth(row, name, "node", usualCost.NodeMs, cost.NodeMs));
                    growths.Add(new RowGrowth(row, name, "command", usualCost.CommandMs, cost.CommandMs));
                }
            }
        }

        var worst = RowGrowth.FindWorst(growths);
        var page = SweepPage.Format(worst, [.. notes, .. failures]);
        run.Print(string.Join('\n', page));
        if (run.Sweep.IsWhole)
        {
            await File.WriteAllLinesAsync(Path.Combine(Repository.Root, PagePath), page, run.Cancellation);
        }

        if (failures.Count > 0)
        {
            throw new InvalidOperationException($"{Plural.Of(failures.Count, "measurement")} failed");
        }

        foreach (var growth in worst)
        {
            run.Record(new Figure($"{growth.Row}: growth of the {growth.Program}'s time", [growth.Factor], "times"));
        }
    }

    private static List<SweepRow> ChooseRows(SweepSettings settings)
    {
        var all = SweepCoverage.ListRows();
        if (SweepCoverage.FindMissing(all, CommandPaths.All) is [_, ..] missing)
        {
            throw new InvalidOperationException($"add rows in Sweeps/Rows for: {string.Join(", ", missing)}");
        }

        var chosen = all.Where(row => settings.Rows?.IsMatch(row.Name) ?? true).ToList();
        return chosen.Count > 0 ? chosen : throw new InvalidOperationException($"no row matches '{settings.Rows}'");
    }

    // A row that fails is noted, and the others still run.
    private static async Task<Dictionary<string, RowCost>> MeasureAsync(
        ScenarioRun run, SweepShape shape, List<SweepRow> rows, List<string> failures)
    {
        run.Print($"{shape}: the times of the node and of the command");
        await using var site = new SweepSite(shape, run.Cancellation);
        await site.StartAsync();
        var meter = new RowMeter(site, run.Cancellation);
        var costs = new Dictionary<string, RowCost>();
        foreach (var row in rows)
        {
            try
            {
                var cost = costs[row.Name] = await meter.MeasureAsync(row);
                run.Print(string.Create(
                    CultureInfo.InvariantCulture, $"{cost.NodeMs,7:F1} ms {cost.CommandMs,7:F1} ms  {row.Name}"));
            }
            catch (Exception failure) when (!run.Cancellation.IsCancellationRequested)
            {
                failures.Add($"`{row.Name}` failed with {shape}: {failure.Message.ReplaceLineEndings(" ").Trim()}");
            }
        }

        return costs;
    }
}
