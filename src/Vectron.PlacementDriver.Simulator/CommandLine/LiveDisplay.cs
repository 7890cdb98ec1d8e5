using Spectre.Console;
using Vectron.PlacementDriver.CommandLine;
using Vectron.PlacementDriver.Simulator.Simulation;

namespace Vectron.PlacementDriver.Simulator.CommandLine;

/// <summary>Shows the progress of a simulation: a live table on a terminal, otherwise a line every few seconds.</summary>
internal static class LiveDisplay
{
    private static readonly TimeSpan TableRefreshInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan LineInterval = TimeSpan.FromSeconds(5);

    /// <summary>Runs a simulation to completion and shows its progress.</summary>
    public static Task<SimulationReport> ShowAsync(
        SimulationRun run, SimulationOptions options, CancellationToken cancellationToken)
    {
        if (!Terminal.CanShowProgress)
        {
            return RunWithProgressAsync(run, LineInterval, () => PrintLine(run, options), cancellationToken);
        }

        var display = Terminal.StandardError.Live(CreateTable(run, options));
        return display.StartAsync(context =>
        {
            void RefreshTable() => context.UpdateTarget(CreateTable(run, options));
            return RunWithProgressAsync(run, TableRefreshInterval, RefreshTable, cancellationToken);
        });
    }

    private static async Task<SimulationReport> RunWithProgressAsync(
        SimulationRun run, TimeSpan interval, Action showProgress, CancellationToken cancellationToken)
    {
        var runTask = run.RunAsync(cancellationToken);
        while (true)
        {
            var nextRefresh = Task.Delay(interval, CancellationToken.None);
            var completedTask = await Task.WhenAny(runTask, nextRefresh);
            showProgress();
            if (completedTask == runTask)
            {
                return await runTask;
            }
        }
    }

    private static void PrintLine(SimulationRun run, SimulationOptions options)
    {
        var parts = GetStatusRows(run, options).Select(row => $"{row.Label} {row.Value}");
        Console.Error.WriteLine(string.Join(", ", parts));
    }

    private static Table CreateTable(SimulationRun run, SimulationOptions options)
    {
        var table = new Table().AddColumns("simulation", "");
        table.HideHeaders();
        foreach (var (label, value) in GetStatusRows(run, options))
        {
            table.AddRow(Markup.Escape(label), Markup.Escape(value));
        }

        return table;
    }

    private static (string Label, string Value)[] GetStatusRows(SimulationRun run, SimulationOptions options)
    {
        var expectedShards = options.Collections * run.Counters.ShardsPerCollection;
        return
        [
            ("time", $"{run.Elapsed.TotalSeconds:0} of {options.Duration.TotalSeconds:0} s"),
            ("workers", $"{run.Counters.RegisteredWorkers} of {options.Workers}"),
            ("collections", $"{run.Counters.CreatedCollections} of {options.Collections}"),
            ("shards", $"{run.Counters.ShardsWithLeader} with a leader, {expectedShards} expected"),
            ("heartbeats", $"{run.Counters.Heartbeats}"),
            ("lookups", $"{run.Counters.Lookups}"),
            ("wrong-routes", $"{run.Counters.WrongLookups}"),
            ("breaches", $"{run.BreachCount}"),
            ("retries", $"{run.Counters.Retries}"),
        ];
    }
}
