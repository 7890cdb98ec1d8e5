using System.Globalization;
using System.Net;
using Grpc.Core;

namespace Vectron.PlacementDriver.Platform.Connections;

/// <summary>
/// Sends gRPC calls to one host name, and connects anew after an answer that may come from the wrong server. While DNS
/// is stale, a name can lead to a server that has taken over the old IP address. A healthy connection to that server
/// would otherwise be kept for good, and the name would never be resolved again.
/// </summary>
/// <remarks>
/// A suspicious answer opens a second connection pool, the replacement, and a probe tests it in the background. The
/// replacement takes over only if it passes and the current pool's latest answer is still suspicious. So no working
/// connection is lost while DNS is down or a certificate has expired. Calls in flight finish on the old pool.
/// <para>
/// If a call still awaits its answer when the probe passes, that answer may show that the current pool works again.
/// The replacement then waits, and the end of the next call decides whether it is adopted or dropped.
/// </para>
/// </remarks>
public sealed class ReconnectingHandler : HttpMessageHandler
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(10);

    private readonly Func<HttpMessageHandler> createHandler;
    private readonly Func<StatusCode, bool> isSuspicious;
    private readonly Func<HttpClient, CancellationToken, Task<bool>> probe;
    private readonly TimeSpan minInterval;
    private readonly TimeProvider time;

    // Guards the fields below, and the properties of both pools.
    private readonly Lock sync = new();

    // The pool that new calls use. Only AdoptOrDropReplacement exchanges it.
    private ConnectionPool current;

    // The pool that may take over; null if there is none. OpenReplacement sets it, and it stays set during its probe
    // and until it is adopted or dropped.
    private ConnectionPool? replacement;

    // When the newest pool was created.
    private long lastAttemptTimestamp;
    private bool isDisposed;

    /// <summary>Creates the handler. It connects on first use.</summary>
    /// <param name="createHandler">Creates a handler with connections of its own.</param>
    /// <param name="isSuspicious">Whether a call that is refused with this status may have reached the wrong server.</param>
    /// <param name="probe">Sends a harmless request through a replacement, and returns whether the replacement may be used.</param>
    /// <param name="minInterval">The shortest time between two attempts to reconnect.</param>
    /// <param name="time">The clock.</param>
    public ReconnectingHandler(
        Func<HttpMessageHandler> createHandler,
        Func<StatusCode, bool> isSuspicious,
        Func<HttpClient, CancellationToken, Task<bool>> probe,
        TimeSpan minInterval,
        TimeProvider time)
    {
        this.createHandler = createHandler;
        this.isSuspicious = isSuspicious;
        this.probe = probe;
        this.minInterval = minInterval;
        this.time = time;
        current = new ConnectionPool(createHandler());
        lastAttemptTimestamp = time.GetTimestamp();
    }

    private enum AnswerKind
    {
        /// <summary>The call failed before it got response headers.</summary>
        None,

        /// <summary>Nothing in the answer points to the wrong server.</summary>
        Normal,

        /// <summary>The answer may have come from the wrong server.</summary>
        Suspicious,
    }

    /// <summary>Completes when the latest replacement has been tested.</summary>
    internal Task LastProbe { get; private set; } = Task.CompletedTask;

    /// <inheritdoc/>
    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        ConnectionPool pool;
        lock (sync)
        {
            pool = current;
            pool.CallsAwaitingHeaders++;
        }

        var answer = AnswerKind.None;
        try
        {
            var response = await pool.SendAsync(request, cancellationToken).ConfigureAwait(false);
            answer = MayBeFromWrongServer(response) ? AnswerKind.Suspicious : AnswerKind.Normal;
            return response;
        }
        finally
        {
            UpdatePoolsAfterCall(pool, answer);
        }
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            lock (sync)
            {
                isDisposed = true;
                current.Dispose();
                replacement?.Dispose();
                replacement = null;
            }
        }

        base.Dispose(disposing);
    }

    private bool MayBeFromWrongServer(HttpResponseMessage response)
    {
        if (response.StatusCode != HttpStatusCode.OK)
        {
            return true;
        }

        // A call that is refused before its first message has its status in the headers.
        if (!response.Headers.NonValidated.TryGetValues("grpc-status", out var status))
        {
            return false;
        }

        var isNumber = int.TryParse(status.ToString(), CultureInfo.InvariantCulture, out var code);
        return isNumber && isSuspicious((StatusCode)code);
    }

    private void UpdatePoolsAfterCall(ConnectionPool usedPool, AnswerKind answer)
    {
        lock (sync)
        {
            usedPool.CallsAwaitingHeaders--;
            if (answer != AnswerKind.None)
            {
                usedPool.IsLatestAnswerSuspicious = answer == AnswerKind.Suspicious;
            }

            var wasReplacedDuringCall = usedPool != current;
            if (wasReplacedDuringCall)
            {
                usedPool.DisposeIfIdle();
            }
            else if (replacement is { HasPassedProbe: true })
            {
                // The probe passed while a call was pending, so the decision was put off until now.
                AdoptOrDropReplacement(replacement);
            }
            else if (answer == AnswerKind.Suspicious && MayOpenReplacement())
            {
                OpenReplacement();
            }
        }
    }

    private bool MayOpenReplacement()
    {
        if (replacement is not null || isDisposed)
        {
            return false;
        }

        return time.GetElapsedTime(lastAttemptTimestamp) >= minInterval;
    }

    private void OpenReplacement()
    {
        lastAttemptTimestamp = time.GetTimestamp();
        var candidate = new ConnectionPool(createHandler());
        replacement = candidate;
        LastProbe = Task.Run(() => ProbeReplacementAsync(candidate));
    }

    private async Task ProbeReplacementAsync(ConnectionPool candidate)
    {
        var hasPassed = false;
        try
        {
            using var client = new HttpClient(candidate.Handler, disposeHandler: false);
            client.Timeout = Timeout.InfiniteTimeSpan;
            using var timeout = new CancellationTokenSource(ProbeTimeout, time);
            hasPassed = await probe(client, timeout.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (
            failure is HttpRequestException or RpcException or OperationCanceledException or ObjectDisposedException)
        {
            // The old connection stays, and a later refusal causes another attempt.
        }
        finally
        {
            UpdatePoolsAfterProbe(candidate, hasPassed);
        }
    }

    private void UpdatePoolsAfterProbe(ConnectionPool candidate, bool hasPassed)
    {
        lock (sync)
        {
            candidate.HasPassedProbe = hasPassed;
            if (replacement != candidate)
            {
                // Dispose has dropped the candidate during the probe.
                return;
            }

            if (hasPassed && current.CallsAwaitingHeaders != 0)
            {
                // A pending answer may show that the current connection works again, so UpdatePoolsAfterCall decides.
                return;
            }

            AdoptOrDropReplacement(candidate);
        }
    }

    private void AdoptOrDropReplacement(ConnectionPool candidate)
    {
        replacement = null;

        // A connection that works again is kept: the driver suspects a crash when a worker's connection closes.
        if (candidate.HasPassedProbe && current.IsLatestAnswerSuspicious)
        {
            var previous = current;
            current = candidate;
            previous.DisposeIfIdle();
        }
        else
        {
            candidate.DisposeIfIdle();
        }
    }

    /// <summary>One handler with its connections.</summary>
    private sealed class ConnectionPool : HttpMessageInvoker
    {
        public ConnectionPool(HttpMessageHandler handler)
            : base(handler) => Handler = handler;

        public HttpMessageHandler Handler { get; }

        public int CallsAwaitingHeaders { get; set; }

        public bool IsLatestAnswerSuspicious { get; set; }

        // False during the probe. A replacement that fails its probe is dropped at once.
        public bool HasPassedProbe { get; set; }

        // Disposing of a handler fails the calls that still wait for a connection. Calls with response headers go on.
        public void DisposeIfIdle()
        {
            if (CallsAwaitingHeaders == 0)
            {
                Dispose();
            }
        }
    }
}
