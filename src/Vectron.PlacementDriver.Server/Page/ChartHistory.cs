using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>Samples the state once a second and keeps the last three minutes, so that the charts are filled when the page opens.</summary>
internal sealed class ChartHistory(IReplicationHost replication, TimeProvider time, ILogger<ChartHistory> logger)
    : IHostedService, IDisposable
{
    private const int MaxSamples = 180;
    private const double MilliQueriesPerQuery = 1000;

    // A restore raises the revision by at least this much. No cluster makes as many changes between two samples.
    private const long MinRestoreJump = 1 << 20;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly Lock sync = new();
    private readonly Queue<ChartSample> samples = new();
    private ITimer? timer;
    private PlacementSnapshot lastSampledState = PlacementSnapshot.Empty;
    private long lastSampleTimestamp;
    private long sequence;

    // The total of the last sample. It is added up again only when a worker has changed.
    private double queriesPerSecond;

    /// <summary>Returns the samples after a sequence number, oldest first.</summary>
    public IReadOnlyList<ChartSample> GetSamplesAfter(long lastSeenSequence)
    {
        lock (sync)
        {
            return [.. samples.Where(sample => sample.Sequence > lastSeenSequence)];
        }
    }

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        lastSampleTimestamp = time.GetTimestamp();
        var guard = new FailureGuard("Updating the page's charts", time, logger);
        timer = time.CreateTimer(_ => guard.Run(RecordSample), state: null, Period, Period);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => timer?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    /// <inheritdoc/>
    public void Dispose() => timer?.Dispose();

    private void RecordSample()
    {
        lock (sync)
        {
            // Delayed timer ticks can arrive in quick succession. A rate measured between them would show a false peak.
            var elapsed = time.GetElapsedTime(lastSampleTimestamp);
            if (elapsed < Period / 2)
            {
                return;
            }

            var state = replication.Current;
            if (!ReferenceEquals(state.Workers, lastSampledState.Workers))
            {
                var healthyWorkers = state.Workers.Values.Where(worker => worker.Healthy);
                queriesPerSecond = healthyWorkers.Sum(
                    worker => worker.Load.MilliQueriesPerSecond / MilliQueriesPerQuery);
            }

            var changesPerSecond = CountChangesSinceLastSample(state) / elapsed.TotalSeconds;
            var nowUnixMs = time.GetUtcNow().ToUnixTimeMilliseconds();
            sequence++;
            samples.Enqueue(new ChartSample(sequence, nowUnixMs, changesPerSecond, queriesPerSecond));
            if (samples.Count > MaxSamples)
            {
                samples.Dequeue();
            }

            lastSampledState = state;
            lastSampleTimestamp = time.GetTimestamp();
        }
    }

    private long CountChangesSinceLastSample(PlacementSnapshot state)
    {
        // When a node first loads the state, the revision jumps from 0 to its current value. That jump covers the
        // cluster's whole history, so it does not count towards the rate of changes.
        if (lastSampledState.Revision == 0)
        {
            return 0;
        }

        var increase = state.Revision - lastSampledState.Revision;
        return increase is > 0 and < MinRestoreJump ? increase : 0;
    }
}
