namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>An end-to-end benchmark. <see cref="ScenarioCatalog"/> lists all scenarios.</summary>
/// <param name="name">The name on the command line.</param>
/// <param name="description">A one-line description, shown in the list of scenarios.</param>
internal abstract class Scenario(string name, string description)
{
    /// <summary>The name on the command line.</summary>
    public string Name => name;

    /// <summary>A one-line description, shown in the list of scenarios.</summary>
    public string Description => description;

    /// <summary>Runs the measurement and records its figures in <paramref name="run"/>.</summary>
    public abstract Task RunAsync(ScenarioRun run);
}
