using System.Globalization;
using System.Net;
using Grpc.Core;

namespace Vectron.PlacementDriver.Shared;

/// <summary>
/// Sends gRPC calls to one host name, and connects anew after an answer that may come from the wrong server. While DNS
/// is stale, a name can lead to a server that has taken over the old IP address. A healthy connection to that server
/// would otherwise be kept for good, and the name would never be resolved again.
/// </summary>
/// <remarks>
/// The replacement is opened and tested in the background, and calls use the old connection until then. So a refusal
/// costs no working connection while DNS is down or a certificate has expired. Calls in flight finish on the old connection.
/// </remarks>
internal sealed class ReconnectingHandler : HttpMessageHandler
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(10);

    private readonly Func<HttpMessageHandler> createHandler;
    private readonly Func<StatusCode, bool> isSuspicious;
    private readonly Func<HttpClient, CancellationToken, Task<bool>> probe;
    private readonly TimeSpan minInterval;
    private readonly TimeProvider time;
    private readonly Lock sync = new();
    private Connections current;
    private Connections? replacement;
    private long lastAttemptTimestamp;
    private bool isDisposed;

    /// <summary>Creates the handler. It connects on first use.</summary>
    /// <param name="createHandler">Creates a handler with connections of its own.</param>
    /// <param name="isSuspicious">Whether a call that is refused with this status may have reached the wrong server.</param>
    /// <param name="probe">Sends a harmless request through a replacement, and returns whether the replacement may be used.</param>
    /// <param name="minInterval">The shortest time between two attempts to reconnect.</param>
    /// <param name="time">The clock.</param>
    public ReconnectingHandler(
        Func<HttpMessageHandler> createHandler, Func<StatusCode, bool> isSuspicious, Func<HttpClient, CancellationToken, Task<bool>> probe,
        TimeSpan minInterval, TimeProvider time)
    {
        this.createHandler = createHandler;
        this.isSuspicious = isSuspicious;
        this.probe = probe;
        this.minInterval = minInterval;
        this.time = time;
        current = new Connections(createHandler());
        lastAttemptTimestamp = time.GetTimestamp();
    }

    /// <summary>Completes when the latest replacement has been tested.</summary>
    public Task LastProbe { get; private set; } = Task.CompletedTask;

    /// <inheritdoc/>
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        Connections used;
        lock (sync)
        {
            used = current;
            used.StartingCalls++;
        }

        bool? isSuspect = null;
        try
        {
            var response = await used.SendAsync(request, cancellationToken).ConfigureAwait(false);
            isSuspect = MayBeFromWrongServer(response);
            return response;
        }
        finally
        {
            Release(used, isSuspect);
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

    // Runs when a call has received its response headers, or has failed. isSuspect is null if the call got no answer.
    private void Release(Connections used, bool? isSuspect)
    {
        lock (sync)
        {
            used.StartingCalls--;
            used.IsSuspect = isSuspect ?? used.IsSuspect;
            if (used != current)
            {
                used.DisposeIfIdle();
            }
            else if (replacement is { HasPassedProbe: true })
            {
                AdoptOrDropReplacement();
            }
            else if (isSuspect == true && MayOpenReplacement())
            {
                lastAttemptTimestamp = time.GetTimestamp();
                var candidate = new Connections(createHandler());
                replacement = candidate;
                LastProbe = Task.Run(() => TestReplacementAsync(candidate));
            }
        }
    }

    private bool MayOpenReplacement() =>
        replacement is null && !isDisposed && time.GetElapsedTime(lastAttemptTimestamp) >= minInterval;

    private async Task TestReplacementAsync(Connections candidate)
    {
        var isUsable = false;
        try
        {
            using var client = new HttpClient(candidate.Handler, disposeHandler: false) { Timeout = Timeout.InfiniteTimeSpan };
            using var timeout = new CancellationTokenSource(ProbeTimeout, time);
            isUsable = await probe(client, timeout.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is HttpRequestException or RpcException or OperationCanceledException or ObjectDisposedException)
        {
            // The old connection stays, and a later refusal causes another attempt.
        }
        finally
        {
            lock (sync)
            {
                candidate.HasPassedProbe = isUsable;

                // A pending answer may show that the current connection works again. So while calls wait for their
                // headers, Release decides whether to adopt a usable replacement.
                var waitsForCalls = isUsable && current.StartingCalls != 0;
                if (replacement == candidate && !waitsForCalls)
                {
                    AdoptOrDropReplacement();
                }
            }
        }
    }

    // Adopts the replacement only if its probe succeeded and the current connection's latest answer is still suspect. A
    // connection that works again is kept, because the driver suspects a crash when a worker's connection closes.
    private void AdoptOrDropReplacement()
    {
        var unused = replacement!;
        if (unused.HasPassedProbe && current.IsSuspect)
        {
            (current, unused) = (unused, current);
        }

        replacement = null;
        unused.DisposeIfIdle();
    }

    /// <summary>One handler with its pool of connections.</summary>
    private sealed class Connections : HttpMessageInvoker
    {
        public Connections(HttpMessageHandler handler)
            : base(handler) => Handler = handler;

        public HttpMessageHandler Handler { get; }

        /// <summary>The number of calls that have no response headers yet.</summary>
        public int StartingCalls { get; set; }

        /// <summary>Whether the latest answer may have come from the wrong server.</summary>
        public bool IsSuspect { get; set; }

        /// <summary>Whether a probe has succeeded.</summary>
        public bool HasPassedProbe { get; set; }

        // Disposing of a handler fails the calls that are still waiting for a connection, but not those that have response headers.
        public void DisposeIfIdle()
        {
            if (StartingCalls == 0)
            {
                Dispose();
            }
        }
    }
}
