using System.Globalization;
using Spectre.Console;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Cli.Output;

/// <summary>Shows how much work is left: as a bar on a terminal, otherwise as lines on standard error.</summary>
internal static class ProgressDisplay
{
    /// <summary>Runs work that reports how much is left.</summary>
    /// <param name="what">The label of the items that are counted.</param>
    /// <param name="work">The work. It receives a callback for reporting the number of remaining items. The callback is
    /// not thread-safe.</param>
    public static Task<T> RunAsync<T>(string what, Func<Action<int>, Task<T>> work) => Terminal.IsInteractive
        ? Terminal.Errors.Progress()
            .Columns(new TaskDescriptionColumn(), new ProgressBarColumn(), new PercentageColumn(), new RemainingTimeColumn())
            .StartAsync(context => work(CreateBar(context, what)))
        : work(left => CommandOutput.Note(string.Create(CultureInfo.InvariantCulture, $"{what}: {left} left")));

    private static Action<int> CreateBar(ProgressContext context, string what)
    {
        var task = context.AddTask(Markup.Escape(what));
        var all = 0;
        return left =>
        {
            all = Math.Max(all, left);
            task.MaxValue = Math.Max(all, 1);
            task.Value = all == 0 ? 1 : all - left;
        };
    }
}
