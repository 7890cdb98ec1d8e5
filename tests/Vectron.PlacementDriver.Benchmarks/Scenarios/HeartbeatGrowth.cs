using System.Buffers;
using System.Diagnostics;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Benchmarks.States;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>
/// Measures a heartbeat's processor time as the cluster grows, with the same number of replicas per worker. The
/// scenario decodes and applies entries of 64 heartbeats, as each node does after a commit.
/// </summary>
internal sealed class HeartbeatGrowth() : Scenario("heartbeat-growth", "a heartbeat's cost from 10 to 100,000 workers")
{
    private const int HeartbeatsPerEntry = 64;
    private const int EntriesPerRound = 64;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(4);

    private static readonly int[] Sizes = [10, 100, 1_000, 10_000, 100_000];

    /// <inheritdoc/>
    public override Task RunAsync(ScenarioRun run)
    {
        var byWorkers = new List<CurvePoint>();
        var byShards = new List<CurvePoint>();
        List<double>? smallest = null;
        List<double> largest = [];
        foreach (var size in Sizes.Where(size => size <= run.MaxWorkers))
        {
            run.Cancellation.ThrowIfCancellationRequested();
            var state = GrownState.Of(size, run.Say);
            largest = Measure(state, run.Rounds);
            smallest ??= largest;
            var median = Figure.Quantile(largest);
            byWorkers.Add(new CurvePoint(size, median));
            byShards.Add(new CurvePoint(state.Machine.Current.Shards.Count, median));
            run.Say(FormattableString.Invariant($"{size} workers: {median:F1} µs per heartbeat"));
        }

        run.Keep(new Figure(FormattableString.Invariant($"heartbeat with 30 replicas among {run.MaxWorkers:N0} workers"), largest, "µs")
        {
            Baseline = new($"{Sizes[0]} workers", smallest!),
            AtMost = 1.5,
        });
        run.Keep(new Curve(
            "heartbeat-growth", "A heartbeat's cost, 30 replicas a worker", "count", "µs of processor time", true,
            [new CurveLine("workers", byWorkers), new CurveLine("shards", byShards)]));
        return Task.CompletedTask;
    }

    private static List<double> Measure(GrownState state, int rounds)
    {
        var entries = new byte[EntriesPerRound][];
        var next = 0;
        for (var i = 0; i < entries.Length; i++)
        {
            var bytes = new ArrayBufferWriter<byte>();
            CommandBatchCodec.Write(state.Entry(Enumerable.Range(0, HeartbeatsPerEntry).Select(_ => state.Beat(ScatteredWorkerId(next++, state.Workers)))), FeatureLevels.First, bytes);
            entries[i] = bytes.WrittenSpan.ToArray();
        }

        // Let the JIT compiler finish, or the smallest size would be measured with slower code than the largest.
        for (var warmUp = Stopwatch.StartNew(); warmUp.Elapsed < WarmUp;)
        {
            ApplyAll(state, entries);
        }

        var results = new List<double>();
        for (var round = 0; round < rounds; round++)
        {
            GC.Collect();
            var start = Stopwatch.GetTimestamp();
            ApplyAll(state, entries);
            results.Add(Stopwatch.GetElapsedTime(start).TotalMicroseconds / (EntriesPerRound * HeartbeatsPerEntry));
        }

        return results;
    }

    private static void ApplyAll(GrownState state, byte[][] entries)
    {
        foreach (var entry in entries)
        {
            state.Apply(CommandBatchCodec.Read(new ReadOnlySequence<byte>(entry)));
        }
    }

    // Picks workers that are far apart, so that the processor cache does not help.
    private static ulong ScatteredWorkerId(int i, int workers) => (ulong)((i * 7_919L % workers) + 1);
}
