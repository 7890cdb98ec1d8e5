namespace Vectron.PlacementDriver.Platform.Processes;

/// <summary>Gives lines their priority if systemd has connected an output to its journal. See sd-daemon(3).</summary>
public static class SystemdJournal
{
    private const string StreamVariable = "JOURNAL_STREAM";

    /// <summary>The priorities of syslog that we use.</summary>
    public enum Priority
    {
        /// <summary>The program cannot go on.</summary>
        Critical = 2,

        /// <summary>Something failed.</summary>
        Error = 3,

        /// <summary>Something may need attention.</summary>
        Warning = 4,

        /// <summary>A normal event.</summary>
        Info = 6,

        /// <summary>A detail for developers.</summary>
        Debug = 7,
    }

    /// <summary>Whether standard output goes to the journal.</summary>
    public static bool HasStandardOutput { get; } = IsConnectedTo(descriptor: 1);

    /// <summary>Whether standard error goes to the journal.</summary>
    public static bool HasStandardError { get; } = IsConnectedTo(descriptor: 2);

    /// <summary>Puts a priority before each line, because the journal makes an entry of each.</summary>
    public static string Mark(string text, Priority priority) =>
        string.Join('\n', text.Split('\n').Select(line => line.Length == 0 ? "" : $"<{(int)priority}>{line}"));

    /// <summary>Whether a file descriptor is the journal's stream.</summary>
    /// <param name="stream">The value of the variable: the device and inode of the journal's socket.</param>
    /// <param name="descriptorTarget">What the descriptor's link in /proc points to.</param>
    /// <remarks>The variable alone says nothing, because children inherit it and may redirect their output.</remarks>
    internal static bool IsStream(string stream, string? descriptorTarget) =>
        stream.Split(':') is [_, var inode] && descriptorTarget == $"socket:[{inode}]";

    private static bool IsConnectedTo(int descriptor) =>
        Environment.GetEnvironmentVariable(StreamVariable) is { } stream
        && IsStream(stream, new FileInfo($"/proc/self/fd/{descriptor}").LinkTarget);
}
