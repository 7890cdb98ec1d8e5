using System.Globalization;
using System.Reflection;
using System.Text;
using Microsoft.Win32.SafeHandles;
using Serilog.Core;
using Serilog.Events;
using Serilog.Formatting;
using Vectron.PlacementDriver.Platform.Processes;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>
/// Writes log lines to a pipe or socket, and throws if its reader has gone. That takes two streams for the same output.
/// </summary>
/// <param name="formatter">Formats a line.</param>
/// <param name="strictOutput">An unbuffered stream. It reports a broken pipe, but can also fail on a full one.</param>
/// <param name="waitingOutput">The console's stream. It waits while the pipe is full, but ignores a broken one.</param>
internal sealed class PipeSink(ITextFormatter formatter, Stream strictOutput, Stream waitingOutput) : ILogEventSink
{
    private const int StandardOutput = 1;

    // EPIPE. .NET reports the error number as the exception's HResult.
    private const int BrokenPipe = 32;

    // PIPE_BUF on Linux. A pipe accepts a write of this size completely or not at all.
    private const int AtomicWriteBytes = 4_096;

    /// <summary>Creates a sink for standard output; null unless that is a pipe or socket.</summary>
    public static PipeSink? TryCreate(ITextFormatter formatter)
    {
        if (!OperatingSystem.IsLinux() || !Console.IsOutputRedirected)
        {
            return null;
        }

        // Another program that runs nodes, such as a test, may have replaced Console.Out, which this sink would bypass.
        var isInAnotherProgram = Assembly.GetEntryAssembly() != typeof(PipeSink).Assembly;
        if (isInAnotherProgram)
        {
            return null;
        }

        // Do not use this sink if standard output is a regular (seekable) file. The stream would keep its own offset,
        // and overwrite what standard error has written to the same file.
        var output = new FileStream(
            new SafeFileHandle(StandardOutput, ownsHandle: false), FileAccess.Write, bufferSize: 0);
        if (output.CanSeek)
        {
            output.Dispose();
            return null;
        }

        var lineFormatter = SystemdJournal.HasStandardOutput ? new JournalFormatter(formatter) : formatter;
        return new PipeSink(lineFormatter, output, Console.OpenStandardOutput());
    }

    /// <inheritdoc/>
    public void Emit(LogEvent logEvent)
    {
        using var line = new StringWriter(CultureInfo.InvariantCulture);
        formatter.Format(logEvent, line);
        var bytes = Encoding.UTF8.GetBytes(line.ToString());
        foreach (var part in bytes.Chunk(AtomicWriteBytes))
        {
            Write(part);
        }
    }

    private void Write(byte[] bytes)
    {
        try
        {
            strictOutput.Write(bytes);
        }
        catch (IOException exception)
        {
            var hasReaderGone = exception.HResult == BrokenPipe;
            if (hasReaderGone)
            {
                throw;
            }

            // A non-blocking pipe may just be full. If the error has another cause, this write throws too.
            waitingOutput.Write(bytes);
        }
    }
}
