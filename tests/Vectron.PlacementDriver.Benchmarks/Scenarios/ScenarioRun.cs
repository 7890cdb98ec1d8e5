using Spectre.Console;
using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Benchmarks.Sweeps;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>One run of one scenario: provides its settings, shows its progress and collects its results.</summary>
internal sealed class ScenarioRun(Scenario scenario, RunSettings settings, CancellationToken cancellationToken)
{
    private static readonly TimeSpan RampUp = TimeSpan.FromSeconds(1);

    private readonly List<Figure> figures = [];
    private readonly List<List<double>> series = [];
    private readonly List<string> notes = [];
    private readonly List<Chart> charts = [];
    private Action<string> showProgress = _ => { };
    private Action<string> print = _ => { };
    private bool isWarmingUp;

    /// <summary>The number of rounds.</summary>
    public int Rounds => settings.Rounds;

    /// <summary>The length of each measurement in a round.</summary>
    public TimeSpan Duration => settings.Duration;

    /// <summary>How long a new node runs under load before it counts as warm.</summary>
    public TimeSpan WarmUp => settings.WarmUp;

    /// <summary>The number of workers in the largest cluster.</summary>
    public int MaxWorkers => settings.MaxWorkers;

    /// <summary>The number of nodes that serve a fleet.</summary>
    public int NodeCount => settings.NodeCount;

    /// <summary>The number of collections in a fleet; null lets the scenario choose.</summary>
    public int? CollectionCount => settings.CollectionCount;

    /// <summary>The calls a second of a steady load; null derives them from the capacity.</summary>
    public int? Rate => settings.Rate;

    /// <summary>The part of the sweep that runs.</summary>
    public SweepSettings Sweep => settings.Sweep;

    /// <summary>Cancels the run.</summary>
    public CancellationToken Cancellation => cancellationToken;

    /// <summary>A load generator for the current round of <see cref="RunRoundsAsync"/>.</summary>
    public H2Load LoadGenerator => new(RampUp, isWarmingUp && Duration < WarmUp ? WarmUp : Duration, cancellationToken);

    /// <summary>Runs the scenario and shows its progress on a console.</summary>
    public async Task<ScenarioResult> RunAsync(IAnsiConsole console)
    {
        print = console.WriteLine;
        if (console.Profile.Capabilities.Interactive)
        {
            await console.Status().StartAsync(scenario.Name, status =>
            {
                showProgress = text => status.Status(Markup.Escape($"{scenario.Name}: {text}"));
                return scenario.RunAsync(this);
            });
        }
        else
        {
            showProgress = text => console.WriteLine($"{scenario.Name}: {text}");
            await scenario.RunAsync(this);
        }

        return new ScenarioResult(scenario.Name, figures, notes, charts);
    }

    /// <summary>Shows a progress message.</summary>
    public void ReportProgress(string text) => showProgress(text);

    /// <summary>Prints a line that stays on the screen.</summary>
    public void Print(string text) => print(text);

    /// <summary>Creates a series that gets one value per round of <see cref="RunRoundsAsync"/>.</summary>
    public List<double> CreateSeries()
    {
        series.Add([]);
        return series[^1];
    }

    /// <summary>Runs a warm-up round, discards its values, and then runs the measured rounds.</summary>
    public async Task RunRoundsAsync(Func<Task<string>> runRound)
    {
        isWarmingUp = true;
        showProgress($"warming up: {await runRound()}");
        isWarmingUp = false;
        series.ForEach(values => values.Clear());
        for (var i = 1; i <= Rounds; i++)
        {
            showProgress($"round {i} of {Rounds}: {await runRound()}");
        }
    }

    /// <summary>Records a figure.</summary>
    public void Record(Figure figure) => figures.Add(figure);

    /// <summary>Adds a note about an event that may have distorted the figures.</summary>
    public void AddNote(string note) => notes.Add(note);

    /// <summary>Records a chart.</summary>
    public void Record(Chart chart) => charts.Add(chart);
}
