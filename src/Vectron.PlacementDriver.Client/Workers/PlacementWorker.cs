using System.Globalization;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Client.Workers;

/// <summary>
/// The part of a worker process that talks to the driver. It registers, sends heartbeats and passes assignments to the
/// callbacks. It also watches the driver, and sends a heartbeat early when its assignments change. Assignments are
/// taken only from heartbeat responses, never from the watch.
/// </summary>
public sealed class PlacementWorker
{
    private static readonly TimeSpan RegistrationRetryDelay = TimeSpan.FromSeconds(1);

    private readonly PlacementDriverClient client;
    private readonly WorkerCallbacks callbacks;
    private readonly TimeSpan interval;
    private ulong newestEpoch;
    private string appliedList = "";

    /// <summary>Prepares a worker; nothing is sent before <see cref="RunAsync"/>.</summary>
    /// <param name="client">The client to call the driver with; must outlive this worker.</param>
    /// <param name="callbacks">What this worker reports, and how it applies assignments.</param>
    /// <param name="interval">Time between two heartbeats, more than 0; null for the 5 s that the driver expects.</param>
    public PlacementWorker(PlacementDriverClient client, WorkerCallbacks callbacks, TimeSpan? interval = null)
    {
        this.client = client;
        this.callbacks = callbacks;
        this.interval = interval ?? TimeSpan.FromSeconds(5);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(this.interval, TimeSpan.Zero, nameof(interval));
    }

    /// <summary>The id that the driver assigned; 0 before the registration.</summary>
    public ulong WorkerId { get; private set; }

    /// <summary>
    /// Registers and sends heartbeats until cancelled. Keeps retrying while the driver is unavailable.
    /// </summary>
    /// <exception cref="PlacementDriverException">The driver refuses the registration as invalid.</exception>
    /// <exception cref="OperationCanceledException">The caller cancelled.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await RegisterAsync(cancellationToken).ConfigureAwait(false);
        using var changed = new SemaphoreSlim(0);
        using var stopSource = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var watchTask = WatchAsync(changed, stopSource.Token);
        try
        {
            while (true)
            {
                var startedAt = client.Time.GetTimestamp();
                await SendHeartbeatAsync(cancellationToken).ConfigureAwait(false);
                await WaitForNextHeartbeatAsync(interval - client.Time.GetElapsedTime(startedAt), changed, cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            await stopSource.CancelAsync().ConfigureAwait(false);
            await watchTask.ConfigureAwait(false);
        }
    }

    private async Task RegisterAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                var answer = await client.RegisterWorkerAsync(callbacks.Describe(), null, cancellationToken).ConfigureAwait(false);
                WorkerId = ulong.Parse(answer.Value.WorkerId, CultureInfo.InvariantCulture);
                return;
            }
            catch (PlacementDriverException failure) when (failure.StatusCode
                is Grpc.Core.StatusCode.Unavailable or Grpc.Core.StatusCode.DeadlineExceeded or Grpc.Core.StatusCode.Internal)
            {
                await Task.Delay(RegistrationRetryDelay, client.Time, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async Task SendHeartbeatAsync(CancellationToken cancellationToken)
    {
        var heartbeat = callbacks.Report();
        heartbeat.WorkerId = WorkerId.ToString(CultureInfo.InvariantCulture);
        HeartbeatResponse answer;
        try
        {
            answer = (await client.HeartbeatAsync(heartbeat, null, cancellationToken).ConfigureAwait(false)).Value;
        }
        catch (PlacementDriverException)
        {
            // The next heartbeat reports everything again.
            return;
        }

        if (!answer.Ok)
        {
            callbacks.Refused(answer.Message);
            return;
        }

        // Ignore outdated responses. Empty and unchanged lists are skipped below.
        if (answer.AssignmentsEpoch < newestEpoch)
        {
            return;
        }

        newestEpoch = answer.AssignmentsEpoch;
        if (answer.Message != appliedList)
        {
            await ApplyAsync(answer.Message, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task ApplyAsync(string text, CancellationToken cancellationToken)
    {
        try
        {
            if (AssignmentsReader.Read(text) is { IsEmpty: false } list)
            {
                await callbacks.Apply(list, cancellationToken).ConfigureAwait(false);
                appliedList = text;
            }
        }
#pragma warning disable CA1031 // Heartbeats must continue, or the worker would be considered dead. The list is retried.
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
#pragma warning restore CA1031
        {
            callbacks.Refused($"applying the assignments failed and will be retried after the next heartbeat: {failure.Message}");
        }
    }

    private async Task WaitForNextHeartbeatAsync(TimeSpan remaining, SemaphoreSlim changed, CancellationToken cancellationToken)
    {
        using var linkedSource = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var waiting = changed.WaitAsync(linkedSource.Token);
        await Task.WhenAny(waiting, Task.Delay(remaining > TimeSpan.Zero ? remaining : TimeSpan.Zero, client.Time, linkedSource.Token)).ConfigureAwait(false);
        await linkedSource.CancelAsync().ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
    }

    // The watch only triggers an early heartbeat. Its content is not used.
    private async Task WatchAsync(SemaphoreSlim changed, CancellationToken cancellationToken)
    {
        try
        {
            var request = new WatchRequest { Kind = WatchKind.Assignments, WorkerId = WorkerId };
            await foreach (var response in client.WatchAsync(request, cancellationToken).ConfigureAwait(false))
            {
                if (response.Step == WatchStep.Changes && changed.CurrentCount == 0)
                {
                    changed.Release();
                }
            }
        }
        catch (Exception exception) when (exception is OperationCanceledException or PlacementDriverException)
        {
            // Without the watch, heartbeats continue at their normal interval.
        }
    }
}
