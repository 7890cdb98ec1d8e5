using Spectre.Console;
using Vectron.PlacementDriver.Shared;
using Vectron.PlacementDriver.Simulator.Simulation;

namespace Vectron.PlacementDriver.Simulator.CommandLine;

/// <summary>Shows the progress of a simulation: a live table on a terminal, otherwise a line every few seconds.</summary>
internal static class LiveDisplay
{
    private static readonly TimeSpan TablePause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan LinePause = TimeSpan.FromSeconds(5);

    /// <summary>Runs a simulation to its end and shows its progress.</summary>
    public static Task<SimulationReport> ShowAsync(
        SimulationRun run, SimulationOptions options, CancellationToken cancellationToken)
    {
        if (!Terminal.ShowsProgress)
        {
            var line = () => Console.Error.WriteLine(string.Join(", ", StatusLines(run, options)));
            return RunWithProgressAsync(run, LinePause, line, cancellationToken);
        }

        return Terminal.Errors.Live(TableOf(run, options)).StartAsync(context => RunWithProgressAsync(
            run, TablePause, () => context.UpdateTarget(TableOf(run, options)), cancellationToken));
    }

    private static async Task<SimulationReport> RunWithProgressAsync(
        SimulationRun run, TimeSpan pause, Action show, CancellationToken cancellationToken)
    {
        var result = run.RunAsync(cancellationToken);
        while (await Task.WhenAny(result, Task.Delay(pause, CancellationToken.None)) != result)
        {
            show();
        }

        show();
        return await result;
    }

    private static Table TableOf(SimulationRun run, SimulationOptions options)
    {
        var table = new Table().AddColumns("simulation", "");
        table.HideHeaders();
        foreach (var statusLine in StatusLines(run, options))
        {
            var split = statusLine.IndexOf(' ', StringComparison.Ordinal);
            table.AddRow(Markup.Escape(statusLine[..split]), Markup.Escape(statusLine[(split + 1)..]));
        }

        return table;
    }

    private static string[] StatusLines(SimulationRun run, SimulationOptions options) =>
    [
        $"time {run.Elapsed.TotalSeconds:0} of {options.Duration.TotalSeconds:0} s",
        $"workers {run.Counters.Registered} of {options.Workers}",
        $"collections {run.Counters.Collections} of {options.Collections}",
        $"shards {run.Counters.ShardsWithLeader} with a leader, {options.Collections * options.ShardsExpected} expected",
        $"heartbeats {run.Counters.Beats}",
        $"lookups {run.Counters.Lookups}",
        $"wrong {run.Counters.Wrong}",
        $"breaches {run.BreachCount}",
        $"retries {run.Counters.Retries}",
    ];
}
