using System.Globalization;
using Spectre.Console;
using Vectron.PlacementDriver.CommandLine;

namespace Vectron.PlacementDriver.Cli.Output;

/// <summary>Shows how much work is left: as a bar if one can be drawn, otherwise as occasional hints.</summary>
internal static class ProgressDisplay
{
    private static readonly TimeSpan LineInterval = TimeSpan.FromSeconds(30);

    /// <summary>Runs an operation and displays its progress.</summary>
    /// <param name="label">Says what is being counted, such as "shards to scrub".</param>
    /// <param name="work">The operation. It receives a callback for reporting the number of remaining items. The
    /// callback is not thread-safe.</param>
    public static Task<T> RunAsync<T>(string label, Func<Action<int>, Task<T>> work)
    {
        if (!Terminal.IsWatched)
        {
            var reportRemaining = CreateLines(label, CommandOutput.WriteHint, TimeProvider.System);
            return work(reportRemaining);
        }

        var progress = Terminal.StandardError.Progress().Columns(
            new TaskDescriptionColumn(), new ProgressBarColumn(), new PercentageColumn(), new RemainingTimeColumn());
        return progress.StartAsync(context => work(CreateBar(context, label)));
    }

    /// <summary>
    /// Creates a callback that writes the remaining count as a line. After the first line, the callback writes only if
    /// the count has changed and <see cref="LineInterval"/> has passed.
    /// </summary>
    internal static Action<int> CreateLines(string label, Action<string> writeLine, TimeProvider time)
    {
        (int Remaining, long Timestamp)? lastLine = null;
        return remaining =>
        {
            if (IsLineDue(remaining))
            {
                lastLine = (remaining, time.GetTimestamp());
                writeLine(string.Create(CultureInfo.InvariantCulture, $"{label}: {remaining} left"));
            }
        };

        bool IsLineDue(int remaining)
        {
            if (lastLine is not { } last)
            {
                return true;
            }

            return remaining != last.Remaining && time.GetElapsedTime(last.Timestamp) >= LineInterval;
        }
    }

    private static Action<int> CreateBar(ProgressContext context, string label)
    {
        var task = context.AddTask(Markup.Escape(label));
        var total = 0;
        return remaining =>
        {
            total = Math.Max(total, remaining);
            if (total == 0)
            {
                // There has never been any work, so show a full bar.
                task.MaxValue = 1;
                task.Value = 1;
                return;
            }

            task.MaxValue = total;
            task.Value = total - remaining;
        };
    }
}
