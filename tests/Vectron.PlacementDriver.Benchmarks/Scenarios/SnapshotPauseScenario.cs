using System.Diagnostics;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Benchmarks.States;
using Vectron.PlacementDriver.StateMachine.Serialization;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Measures how long entries take to apply while a snapshot is being written.</summary>
internal sealed class SnapshotPauseScenario() : Scenario("snapshot-pause", "apply latency during a snapshot of 100,000 workers and 1,000,000 shards")
{
    private const int MaxRounds = 3;

    // Only the most recent synthetic state is cached. The largest cluster comes first, because its state may still be
    // in the cache from an earlier scenario.
    private static readonly int[] WorkerCounts = [100_000, 10_000, 1_000];

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        var pausePoints = new List<ChartPoint>();
        var writeTimePoints = new List<ChartPoint>();
        foreach (var workerCount in WorkerCounts.Where(workerCount => workerCount <= run.MaxWorkers))
        {
            var state = SyntheticState.GetOrCreate(workerCount, run.ReportProgress);
            List<double> longestApplyMs = [], writeSeconds = [], readSeconds = [];
            for (var round = 0; round < Math.Min(MaxRounds, run.Rounds); round++)
            {
                run.ReportProgress($"{workerCount} workers, round {round + 1}");
                var stream = new MemoryStream();
                var stopwatch = Stopwatch.StartNew();
                var snapshot = state.StateMachine.Current;
                var writeTask = Task.Run(() => SnapshotCodec.Write(snapshot, stream), run.Cancellation);
                longestApplyMs.Add(MeasureLongestApplyMs(writeTask, state));
                await writeTask;
                writeSeconds.Add(stopwatch.Elapsed.TotalSeconds);
                if (round == 0)
                {
                    stream.Position = 0;
                    stopwatch.Restart();
                    _ = SnapshotCodec.Read(stream);
                    readSeconds.Add(stopwatch.Elapsed.TotalSeconds);
                }
            }

            pausePoints.Add(new ChartPoint(state.StateMachine.Current.Shards.Count, Figure.GetQuantile(longestApplyMs)));
            writeTimePoints.Add(new ChartPoint(state.StateMachine.Current.Shards.Count, Figure.GetQuantile(writeSeconds) * 1000));
            if (pausePoints.Count == 1)
            {
                run.Record(new Figure("longest apply during a snapshot", longestApplyMs, "ms") { AtMost = 50 });
                run.Record(new Figure("writing the snapshot", writeSeconds, "s"));
                run.Record(new Figure("reading the snapshot", readSeconds, "s"));
            }
        }

        pausePoints.Reverse();
        writeTimePoints.Reverse();
        run.Record(new Chart(
            "snapshot-pause", "Applying entries during a snapshot", "shards", "ms", true,
            [new ChartLine("longest apply", pausePoints), new ChartLine("writing the snapshot", writeTimePoints)]));
    }

    private static double MeasureLongestApplyMs(Task writeTask, SyntheticState state)
    {
        var longest = TimeSpan.Zero;
        for (ulong id = 1; !writeTask.IsCompleted; id = (id % (ulong)state.WorkerCount) + 1)
        {
            var entry = state.CreateEntry([state.CreateHeartbeat(id)]);
            var startTimestamp = Stopwatch.GetTimestamp();
            state.Apply(entry);
            var elapsed = Stopwatch.GetElapsedTime(startTimestamp);
            longest = elapsed > longest ? elapsed : longest;
        }

        return longest.TotalMilliseconds;
    }
}
