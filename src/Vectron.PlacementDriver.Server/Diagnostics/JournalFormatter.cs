using System.Globalization;
using Serilog.Events;
using Serilog.Formatting;
using Vectron.PlacementDriver.Platform.Processes;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>Tells systemd's journal the level of each line that another formatter writes.</summary>
internal sealed class JournalFormatter(ITextFormatter formatter) : ITextFormatter
{
    /// <inheritdoc/>
    public void Format(LogEvent logEvent, TextWriter output)
    {
        using var lines = new StringWriter(CultureInfo.InvariantCulture);
        formatter.Format(logEvent, lines);
        output.Write(SystemdJournal.Mark(lines.ToString(), GetPriority(logEvent.Level)));
    }

    private static SystemdJournal.Priority GetPriority(LogEventLevel level) => level switch
    {
        LogEventLevel.Fatal => SystemdJournal.Priority.Critical,
        LogEventLevel.Error => SystemdJournal.Priority.Error,
        LogEventLevel.Warning => SystemdJournal.Priority.Warning,
        LogEventLevel.Information => SystemdJournal.Priority.Info,
        _ => SystemdJournal.Priority.Debug,
    };
}
