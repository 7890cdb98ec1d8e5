using System.Collections.Immutable;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Simulator.Scenarios;

/// <summary>Plays a scenario in real time against a real driver.</summary>
internal static class LiveScenario
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromDays(1);

    /// <summary>Plays a scenario until it ends.</summary>
    /// <param name="scenario">The scenario.</param>
    /// <param name="addresses">The addresses of the driver's nodes.</param>
    /// <param name="time">The clock.</param>
    /// <param name="log">Receives the events, line by line.</param>
    /// <param name="cancellationToken">Cancels the run, which then counts as failed.</param>
    /// <exception cref="DriverNotEmptyException">The driver already has workers.</exception>
    public static async Task<ScenarioReport> PlayAsync(
        Scenario scenario,
        ImmutableArray<string> addresses,
        TimeProvider time,
        Action<string> log,
        CancellationToken cancellationToken)
    {
        var clientOptions = new PlacementDriverClientOptions { Addresses = addresses };
        await using var client = new PlacementDriverClient(clientOptions, time);
        await EnsureDriverIsEmptyAsync(client, cancellationToken);
        var driver = new RemoteDriver(client, log);
        var timeline = new Timeline(time.GetUtcNow());
        var quality = NetworkQuality.Perfect with { LossPerMille = scenario.LossPerMille };
        var run = new ScenarioRun(scenario, timeline, driver, quality);
        await RunAsync(run, timeline, driver, time, log, cancellationToken);
        return run.Report!;
    }

    // Require an empty driver. Otherwise shards could be placed on workers that this run does not simulate, or whose
    // simulated disks are gone.
    private static async Task EnsureDriverIsEmptyAsync(PlacementDriverClient client, CancellationToken cancellationToken)
    {
        int workerCount;
        try
        {
            var answer = await client.ListWorkersAsync(new ListWorkersRequest(), cancellationToken: cancellationToken);
            workerCount = answer.Value.Workers.Count;
        }
        catch (Exception e) when (e is PlacementDriverException or OperationCanceledException)
        {
            // Start the run anyway. It waits for the driver to come up, and it reports a cancellation itself.
            return;
        }

        if (workerCount > 0)
        {
            throw new DriverNotEmptyException($"the driver already has {Plural.Of(workerCount, "worker")}; a scenario needs an empty driver");
        }
    }

    private static async Task RunAsync(
        ScenarioRun run,
        Timeline timeline,
        RemoteDriver driver,
        TimeProvider time,
        Action<string> log,
        CancellationToken cancellationToken)
    {
        var startTimestamp = time.GetTimestamp();
        var loggedCount = 0;
        while (run.Report is null)
        {
            var wakeUpAt = timeline.NextEventTime ?? MaxWait;
            var wait = wakeUpAt - time.GetElapsedTime(startTimestamp);
            if (wait > TimeSpan.Zero && !HasPendingResponse(driver))
            {
                await WaitForEventOrResponseAsync(driver, wait, time, cancellationToken);
            }

            timeline.RunUntil(time.GetElapsedTime(startTimestamp));
            while (driver.PendingCallbacks.TryRead(out var handleResponse))
            {
                handleResponse();
            }

            while (loggedCount < run.Cluster.EventLog.Count)
            {
                log(run.Cluster.EventLog[loggedCount]);
                loggedCount++;
            }

            if (cancellationToken.IsCancellationRequested)
            {
                run.Fail("the run was cancelled");
            }
        }
    }

    private static bool HasPendingResponse(RemoteDriver driver) => driver.PendingCallbacks.TryPeek(out _);

    private static async Task WaitForEventOrResponseAsync(
        RemoteDriver driver, TimeSpan wait, TimeProvider time, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(wait, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            await driver.PendingCallbacks.WaitToReadAsync(linked.Token);
        }
        catch (OperationCanceledException)
        {
            // Either the next event is due or the user cancelled. The caller's loop checks both.
        }
    }
}
