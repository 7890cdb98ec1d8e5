using Vectron.PlacementDriver.WorkerCheck.Lab;
using Vectron.PlacementDriver.WorkerCheck.Verdicts;

namespace Vectron.PlacementDriver.WorkerCheck;

/// <summary>
/// Starts the program once, so that one which is no worker gets one message instead of many timeouts.
/// </summary>
internal static class TrialStart
{
    private const long ClaimedDiskBytes = 500L << 30;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(15);

    /// <summary>Returns the capabilities that the program announces.</summary>
    /// <exception cref="UnusableProgramException">The program does not behave like a worker.</exception>
    public static async Task<IReadOnlyList<string>> RunAsync(string program, KeptLogs logs, CancellationToken stop)
    {
        for (var attempt = 1; ; attempt++)
        {
            await using var lab = await WorkerLab.OpenAsync(program, stop);
            var worker = lab.AddWorker();
            var problem = await FindProblemAsync(worker);
            await lab.StopWorkersAsync();
            stop.ThrowIfCancellationRequested();
            if (problem is null)
            {
                var hasTrueSize = worker.Record.DiskBytes is not (0 or ClaimedDiskBytes);
                var announced = worker.Record.Capabilities!;
                return hasTrueSize ? [.. announced, RecommendedChange.TrueDiskSize] : announced;
            }

            if (attempt < WorkerLab.MaxAttempts && lab.HasLostPort())
            {
                continue;
            }

            if (lab.DescribeFullDisk() is { } reason)
            {
                throw new UnusableProgramException($"{program} cannot be checked: {reason}");
            }

            // The message quotes one line of the log.
            var quote = worker.Home.QuoteLog();
            if (File.ReadLines(worker.Home.LogPath).Skip(1).Any())
            {
                logs.Keep(lab, "trial");
            }

            throw new UnusableProgramException($"{program} {problem}{quote}");
        }
    }

    private static async Task<string?> FindProblemAsync(LabWorker worker)
    {
        try
        {
            await worker.StartAsync(limit: Limit);
        }
        catch (Exception e) when (e is UntestedException or WorkerCrashException)
        {
            return worker.Process.ExitCode is { } code
                ? $"exited with {code} instead of running as a worker"
                : $"did not register as a worker within {Limit.TotalSeconds} s";
        }

        // The recipes would measure and signal the wrapper instead of the worker.
        return worker.Process.HasChild() ? "starts the worker as a child process, but a wrapper must use exec" : null;
    }
}
