namespace Vectron.PlacementDriver.Testing.CliFixtures;

/// <summary>The exit code and output of one run of the CLI.</summary>
internal sealed record CliRun(int ExitCode, string Output, string Errors)
{
    /// <summary>What only a terminal would have shown. A run in a process of its own has none.</summary>
    public string Hints { get; init; } = "";

    public override string ToString() => $"exit code {ExitCode}\n{Output}{(Errors.Length > 0 ? $"--- standard error\n{Errors}" : "")}";
}
