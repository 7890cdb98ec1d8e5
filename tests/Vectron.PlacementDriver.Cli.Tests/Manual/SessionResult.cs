namespace Vectron.PlacementDriver.Cli.Tests.Manual;

/// <summary>How a <see cref="Session"/> ended.</summary>
/// <param name="ExitCode">The exit code of its script.</param>
/// <param name="Log">What the script printed.</param>
/// <param name="Differences">A message for each example that was not run, or that differs from the real output.</param>
internal sealed record SessionResult(int ExitCode, string Log, string[] Differences);
