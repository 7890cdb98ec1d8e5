namespace Vectron.PlacementDriver.Simulator.CommandLine;

/// <summary>The exit codes of the process.</summary>
internal static class SimulatorExitCode
{
    /// <summary>The run passed.</summary>
    public const int Passed = 0;

    /// <summary>The driver broke its contract, or a goal of the run was not reached.</summary>
    public const int Failed = 1;

    /// <summary>The command line or an input file is invalid, so nothing was checked.</summary>
    public const int UsageError = 2;
}
