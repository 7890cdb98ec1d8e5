using System.Collections.Concurrent;
using System.IO.Compression;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;

namespace Vectron.PlacementDriver.Cli.Debugging;

/// <summary>The parts of a bug report, and why others are missing. Several threads may add parts at once.</summary>
internal sealed class DebugArchive
{
    private readonly ConcurrentDictionary<string, (string Text, string? Json)> parts = [];
    private readonly ConcurrentDictionary<string, string> missing = [];

    /// <summary>Whether the reports show one node's own state.</summary>
    public bool MayBeOutdated { get; set; }

    /// <summary>Why the cluster gave no status; <see cref="ExitCode.Done"/> if it gave one.</summary>
    public ExitCode StatusOutcome { get; set; }

    /// <summary>Adds a part as NAME.txt.</summary>
    public void Add(string name, string text) => parts[name] = (text, Json: null);

    /// <summary>Adds a report as NAME.txt and NAME.json.</summary>
    public void Add(string name, Report report) =>
        parts[name] = (CommandOutput.Format(report, asJson: false), CommandOutput.Format(report, asJson: true));

    /// <summary>Records why a part is missing.</summary>
    public void AddMissing(string name, string reason) => missing[name] = reason;

    /// <summary>Writes the ZIP file, and returns the report that is also its README.txt.</summary>
    /// <param name="output">The stream, which stays open.</param>
    /// <param name="path">What the report calls the stream.</param>
    public DebugReport Save(Stream output, string path)
    {
        var names = parts.Keys.Order(StringComparer.Ordinal).ToArray();
        var missingParts = missing.OrderBy(part => part.Key, StringComparer.Ordinal)
            .Select(part => new DebugReport.MissingPart(part.Key, part.Value));
        var report = new DebugReport(path, [.. names], [.. missingParts], MayBeOutdated) { Outcome = StatusOutcome };

        using var zip = new ZipArchive(output, ZipArchiveMode.Create, leaveOpen: true);
        Write(zip, "README.txt", CommandOutput.Format(report with { File = Path.GetFileName(path) }, asJson: false));
        foreach (var name in names)
        {
            var (text, json) = parts[name];
            Write(zip, $"{name}.txt", text);
            if (json is not null)
            {
                Write(zip, $"{name}.json", json);
            }
        }

        return report;
    }

    private static void Write(ZipArchive zip, string name, string text)
    {
        using var writer = new StreamWriter(zip.CreateEntry(name).Open());
        writer.Write(text);
    }
}
