namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>
/// The programs that tests start as processes: those built with the tests, or those in the folder that VECTRON_BIN names.
/// <c>.ci/native</c> writes such a folder.
/// </summary>
internal static class TestedPrograms
{
    /// <summary>The folder that VECTRON_BIN names, if any.</summary>
    public static string? Folder { get; } =
        Environment.GetEnvironmentVariable("VECTRON_BIN") is { Length: > 0 } folder ? folder : null;

    /// <summary>The server that was built with the tests. It runs on the .NET runtime.</summary>
    public static string JitServer { get; } = Path.Combine(AppContext.BaseDirectory, "vectron-placementdriver.dll");

    public static string Server => Folder is null ? JitServer : Path.Combine(Folder, "server", "vectron-placementdriver");

    public static string Cli =>
        Folder is null ? Path.Combine(AppContext.BaseDirectory, "vectron-pd.dll") : Path.Combine(Folder, "cli", "vectron-pd");

    /// <summary>The command that runs assemblies.</summary>
    public static string Dotnet { get; } = Environment.ProcessPath is { } host && Path.GetFileName(host) == "dotnet" ? host : "dotnet";

    /// <summary>
    /// Returns the command that runs a program, which is passed as the first argument, without creating a child
    /// process.
    /// </summary>
    public static string HostOf(string program) => Path.GetExtension(program) == ".dll" ? Dotnet : "env";
}
