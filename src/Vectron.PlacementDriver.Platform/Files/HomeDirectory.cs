namespace Vectron.PlacementDriver.Platform.Files;

/// <summary>Lets TLS work for a user without a home directory, such as a bare user number under a supervisor.</summary>
public static class HomeDirectory
{
    private const string Variable = "HOME";

    /// <summary>
    /// Sets <c>HOME</c> for this process if it is missing. To build any certificate chain, .NET looks for the user's
    /// certificate stores, and throws if it knows no home directory. The directory need not exist.
    /// </summary>
    public static void EnsureKnown()
    {
        if (OperatingSystem.IsWindows() || !string.IsNullOrEmpty(Environment.GetEnvironmentVariable(Variable)))
        {
            return;
        }

        // .NET takes this path from the user's passwd entry, and falls back to the root directory.
        var home = Environment.GetFolderPath(
            Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify);
        if (home is "" or "/")
        {
            Environment.SetEnvironmentVariable(Variable, "/nonexistent");
        }
    }
}
