using System.Diagnostics;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Benchmarks.States;
using Vectron.PlacementDriver.Domain.Serialization;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Measures how long entries take to apply while a snapshot is being written.</summary>
internal sealed class SnapshotPause() : Scenario("snapshot-pause", "apply latency during a snapshot of 100,000 workers and 1,000,000 shards")
{
    private const int MaxRounds = 3;

    // The largest size comes first, because an earlier scenario may have cached that state.
    private static readonly int[] Sizes = [100_000, 10_000, 1_000];

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        var pauses = new List<CurvePoint>();
        var seconds = new List<CurvePoint>();
        foreach (var size in Sizes.Where(size => size <= run.MaxWorkers))
        {
            var state = GrownState.Of(size, run.Say);
            List<double> worst = [], writing = [], reading = [];
            for (var round = 0; round < Math.Min(MaxRounds, run.Rounds); round++)
            {
                run.Say($"{size} workers, round {round + 1}");
                var file = new MemoryStream();
                var watch = Stopwatch.StartNew();
                var snapshot = state.Machine.Current;
                var writer = Task.Run(() => SnapshotCodec.Write(snapshot, file), run.Cancellation);
                worst.Add(LongestApplyUntil(writer, state));
                await writer;
                writing.Add(watch.Elapsed.TotalSeconds);
                if (round == 0)
                {
                    file.Position = 0;
                    watch.Restart();
                    _ = SnapshotCodec.Read(file);
                    reading.Add(watch.Elapsed.TotalSeconds);
                }
            }

            pauses.Add(new CurvePoint(state.Machine.Current.Shards.Count, Figure.Quantile(worst)));
            seconds.Add(new CurvePoint(state.Machine.Current.Shards.Count, Figure.Quantile(writing) * 1000));
            if (pauses.Count == 1)
            {
                run.Keep(new Figure("longest apply during a snapshot", worst, "ms") { AtMost = 50 });
                run.Keep(new Figure("writing the snapshot", writing, "s"));
                run.Keep(new Figure("reading the snapshot", reading, "s"));
            }
        }

        pauses.Reverse();
        seconds.Reverse();
        run.Keep(new Curve(
            "snapshot-pause", "Applying entries during a snapshot", "shards", "ms", true,
            [new CurveLine("longest apply", pauses), new CurveLine("writing the snapshot", seconds)]));
    }

    private static double LongestApplyUntil(Task writer, GrownState state)
    {
        var longest = TimeSpan.Zero;
        for (ulong id = 1; !writer.IsCompleted; id = (id % (ulong)state.Workers) + 1)
        {
            var entry = state.Entry([state.Beat(id)]);
            var start = Stopwatch.GetTimestamp();
            state.Apply(entry);
            var elapsed = Stopwatch.GetElapsedTime(start);
            longest = elapsed > longest ? elapsed : longest;
        }

        return longest.TotalMilliseconds;
    }
}
