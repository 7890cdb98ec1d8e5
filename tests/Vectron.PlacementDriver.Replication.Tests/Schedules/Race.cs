using System.Diagnostics;

namespace Vectron.PlacementDriver.Replication.Tests.Schedules;

/// <summary>Starts several threads at the same moment, each after a short random spin, to provoke races.</summary>
internal static class Race
{
    private const int MaxSpins = 400;
    private const int MinRepetitions = 100;

    // Limit the time, because a race takes a thousand times as long when threads have to wait for a processor.
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(1);

    /// <summary>Runs a race many times.</summary>
    /// <param name="maxRepetitions">The maximum number of repetitions. A slow machine runs fewer.</param>
    /// <param name="prepare">
    /// Creates the shared state, and returns each thread's action and the check to run after all have finished.
    /// </param>
    public static void Run(int maxRepetitions, Func<(Action[] Threads, Action Check)> prepare)
    {
        var random = new Random(1);
        var (actions, check) = prepare();
        using var barrier = new Barrier(actions.Length + 1);
        var spinCounts = new int[actions.Length];
        Exception? failure = null;
        var isDone = false;
        var threads = Enumerable.Range(0, actions.Length).Select(i => new Thread(() =>
        {
            while (true)
            {
                barrier.SignalAndWait();
                if (Volatile.Read(ref isDone))
                {
                    return;
                }

                try
                {
                    Thread.SpinWait(spinCounts[i]);
                    actions[i]();
                }
#pragma warning disable CA1031 // The test's own thread reports the failure.
                catch (Exception e)
#pragma warning restore CA1031
                {
                    failure ??= e;
                }

                barrier.SignalAndWait();
            }
        })).ToList();
        threads.ForEach(thread => thread.Start());
        var startedAt = Stopwatch.GetTimestamp();
        for (var repetition = 0; repetition < maxRepetitions && (repetition < MinRepetitions || Stopwatch.GetElapsedTime(startedAt) < TimeLimit); repetition++)
        {
            for (var i = 0; i < spinCounts.Length; i++)
            {
                spinCounts[i] = random.Next(MaxSpins);
            }

            barrier.SignalAndWait();
            barrier.SignalAndWait();
            try
            {
                check();
            }
#pragma warning disable CA1031 // The threads must be released before the failure is reported.
            catch (Exception e)
#pragma warning restore CA1031
            {
                failure ??= e;
            }

            (actions, check) = prepare();
        }

        Volatile.Write(ref isDone, true);
        barrier.SignalAndWait();
        threads.ForEach(thread => thread.Join());
        failure.Should().BeNull();
    }
}
