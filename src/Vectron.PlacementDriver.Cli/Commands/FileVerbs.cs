namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Keeps a guessed subcommand, as in <c>backup create</c>, from becoming the name of a new file.</summary>
internal static class FileVerbs
{
    private static readonly string[] Verbs =
    [
        "add", "check", "collect", "create", "delete", "describe", "download", "dry-run", "dump", "export", "get",
        "help", "import", "info", "inspect", "list", "load", "ls", "make", "new", "now", "prune", "remove", "restore",
        "rm", "run", "save", "schedule", "show", "start", "status", "stop", "take", "validate", "verify",
    ];

    /// <summary>Refuses a path that is only such a verb.</summary>
    /// <param name="command">The command that would write the file.</param>
    /// <param name="path">The path as it was typed.</param>
    /// <exception cref="UsageException">The path is a verb.</exception>
    public static void ThrowIfVerb(string command, string path)
    {
        if (Verbs.Contains(path, StringComparer.OrdinalIgnoreCase))
        {
            throw new UsageException($"'{path}' is no subcommand: see 'vectron-pd {command} --help'. "
                + $"To write a file of that name, give it as ./{path}");
        }
    }
}
