using Spectre.Console;
using Vectron.PlacementDriver.Shared;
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
            var printLine = () => Console.Error.WriteLine(string.Join(", ", GetStatusLines(run, options)));
            return RunWithProgressAsync(run, LineInterval, printLine, cancellationToken);
        }

        return Terminal.StandardError.Live(CreateTable(run, options)).StartAsync(context => RunWithProgressAsync(
            run, TableRefreshInterval, () => context.UpdateTarget(CreateTable(run, options)), cancellationToken));
    }

    private static async Task<SimulationReport> RunWithProgressAsync(
        SimulationRun run, TimeSpan interval, Action showProgress, CancellationToken cancellationToken)
    {
        var runTask = run.RunAsync(cancellationToken);
        while (await Task.WhenAny(runTask, Task.Delay(interval, CancellationToken.None)) != runTask)
        {
            showProgress();
        }

        showProgress();
        return await runTask;
    }

    private static Table CreateTable(SimulationRun run, SimulationOptions options)
    {
        var table = new Table().AddColumns("simulation", "");
        table.HideHeaders();
        foreach (var statusLine in GetStatusLines(run, options))
        {
            // The first word of a status line is its label, and the rest is its value.
            var spaceIndex = statusLine.IndexOf(' ', StringComparison.Ordinal);
            table.AddRow(Markup.Escape(statusLine[..spaceIndex]), Markup.Escape(statusLine[(spaceIndex + 1)..]));
        }

        return table;
    }

    private static string[] GetStatusLines(SimulationRun run, SimulationOptions options) =>
    [
        $"time {run.Elapsed.TotalSeconds:0} of {options.Duration.TotalSeconds:0} s",
        $"workers {run.Counters.RegisteredWorkers} of {options.Workers}",
        $"collections {run.Counters.CreatedCollections} of {options.Collections}",
        $"shards {run.Counters.ShardsWithLeader} with a leader, {options.Collections * options.ExpectedShardsPerCollection} expected",
        $"heartbeats {run.Counters.Heartbeats}",
        $"lookups {run.Counters.Lookups}",
        $"wrong-routes {run.Counters.WrongLookups}",
        $"breaches {run.BreachCount}",
        $"retries {run.Counters.Retries}",
    ];
}
