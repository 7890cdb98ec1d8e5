namespace Vectron.PlacementDriver.Benchmarks.Results;

/// <summary>The results of one run of the <c>scenario</c> command.</summary>
/// <param name="StartedAt">When the run started, in UTC.</param>
/// <param name="Machine">The hardware and the operating system.</param>
/// <param name="Programs">The kind of build that was measured, and its version.</param>
/// <param name="LoadBefore">The machine's load average when the run started.</param>
/// <param name="Scenarios">The result of each scenario.</param>
internal sealed record RunResult(
    DateTime StartedAt, string Machine, string Programs, double LoadBefore, IReadOnlyList<ScenarioResult> Scenarios);
