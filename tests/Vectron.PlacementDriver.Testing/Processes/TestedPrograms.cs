namespace Vectron.PlacementDriver.Testing.Processes;

/// <summary>
/// The paths of the programs that tests start as processes. By default, these are the programs built with the tests.
/// Set VECTRON_BIN to use the programs in another folder, such as the output of <c>.ci/native</c>.
/// </summary>
public static class TestedPrograms
{
    /// <summary>The value of VECTRON_BIN, or null if it is not set.</summary>
    public static string? Folder { get; } =
        Environment.GetEnvironmentVariable("VECTRON_BIN") is { Length: > 0 } folder ? folder : null;

    /// <summary>The server that was built with the tests. It runs on the .NET runtime.</summary>
    public static string JitServer { get; } = Path.Combine(AppContext.BaseDirectory, "vectron-placementdriver.dll");

    public static string Server => Folder is null ? JitServer : Path.Combine(Folder, "server", "vectron-placementdriver");

    public static string Cli =>
        Folder is null ? Path.Combine(AppContext.BaseDirectory, "vectron-pd.dll") : Path.Combine(Folder, "cli", "vectron-pd");

    /// <summary>The <c>dotnet</c> executable, which runs .NET assemblies.</summary>
    public static string Dotnet { get; } = Environment.ProcessPath is { } host && Path.GetFileName(host) == "dotnet" ? host : "dotnet";

    /// <summary>
    /// Returns the launcher for a program: <c>dotnet</c> for an assembly, or <c>env</c> for a native executable. Both
    /// take the program as their first argument and run it without creating a child process.
    /// </summary>
    public static string GetLauncher(string program) => Path.GetExtension(program) == ".dll" ? Dotnet : "env";
}
