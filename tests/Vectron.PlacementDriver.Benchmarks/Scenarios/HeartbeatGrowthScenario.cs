using System.Buffers;
using System.Diagnostics;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Benchmarks.States;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>
/// Measures a heartbeat's processor time as the cluster grows, with the same number of replicas per worker. The
/// scenario decodes and applies entries of 64 heartbeats, as each node does after a commit.
/// </summary>
internal sealed class HeartbeatGrowthScenario() : Scenario("heartbeat-growth", "a heartbeat's cost from 10 to 100,000 workers")
{
    private const int HeartbeatsPerEntry = 64;
    private const int EntriesPerRound = 64;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(4);

    private static readonly int[] WorkerCounts = [10, 100, 1_000, 10_000, 100_000];

    /// <inheritdoc/>
    public override Task RunAsync(ScenarioRun run)
    {
        var byWorkers = new List<ChartPoint>();
        var byShards = new List<ChartPoint>();
        List<double>? smallestClusterTimes = null;
        List<double> largestClusterTimes = [];
        foreach (var workerCount in WorkerCounts.Where(workerCount => workerCount <= run.MaxWorkers))
        {
            run.Cancellation.ThrowIfCancellationRequested();
            var state = SyntheticState.GetOrCreate(workerCount, run.ReportProgress);
            largestClusterTimes = MeasureMicrosecondsPerHeartbeat(state, run.Rounds);
            smallestClusterTimes ??= largestClusterTimes;
            var median = Figure.GetQuantile(largestClusterTimes);
            byWorkers.Add(new ChartPoint(workerCount, median));
            byShards.Add(new ChartPoint(state.StateMachine.Current.Shards.Count, median));
            run.ReportProgress(FormattableString.Invariant($"{workerCount} workers: {median:F1} µs per heartbeat"));
        }

        run.Record(new Figure(FormattableString.Invariant($"time per heartbeat with {run.MaxWorkers:N0} workers of 30 replicas each"), largestClusterTimes, "µs")
        {
            Baseline = new($"{WorkerCounts[0]} workers", smallestClusterTimes!),
            AtMost = 1.5,
        });
        run.Record(new Chart(
            "heartbeat-growth", "A heartbeat's cost, 30 replicas per worker", "count", "µs of processor time", true,
            [new ChartLine("workers", byWorkers), new ChartLine("shards", byShards)]));
        return Task.CompletedTask;
    }

    private static List<double> MeasureMicrosecondsPerHeartbeat(SyntheticState state, int rounds)
    {
        var entries = new byte[EntriesPerRound][];
        var next = 0;
        for (var i = 0; i < entries.Length; i++)
        {
            var bytes = new ArrayBufferWriter<byte>();
            CommandBatchCodec.Write(state.CreateEntry(Enumerable.Range(0, HeartbeatsPerEntry).Select(_ => state.CreateHeartbeat(GetScatteredWorkerId(next++, state.WorkerCount)))), FeatureLevels.First, bytes);
            entries[i] = bytes.WrittenSpan.ToArray();
        }

        // Let the JIT compiler finish, or the smallest cluster would be measured with slower code than the largest.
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

    private static void ApplyAll(SyntheticState state, byte[][] entries)
    {
        foreach (var entry in entries)
        {
            state.Apply(CommandBatchCodec.Read(new ReadOnlySequence<byte>(entry)));
        }
    }

    // Picks workers that are far apart, so that the processor cache does not help.
    private static ulong GetScatteredWorkerId(int i, int workers) => (ulong)((i * 7_919L % workers) + 1);
}
