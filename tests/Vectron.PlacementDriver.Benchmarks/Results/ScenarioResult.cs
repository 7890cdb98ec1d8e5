namespace Vectron.PlacementDriver.Benchmarks.Results;

/// <summary>The result of one scenario.</summary>
/// <param name="Scenario">The scenario's name on the command line.</param>
/// <param name="Figures">What was measured.</param>
/// <param name="Notes">Anything that may have distorted the figures.</param>
/// <param name="Curves">The charts.</param>
internal sealed record ScenarioResult(
    string Scenario, IReadOnlyList<Figure> Figures, IReadOnlyList<string> Notes, IReadOnlyList<Chart> Curves)
{
    /// <summary>The note of a scenario that was repeated on its own, with the same machine and programs.</summary>
    public const string LaterRunNote = "measured in a later run";
}
