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
/// Calls in flight finish on the old connection. A fixed connection lifetime would be simpler, but then working
/// connections would be lost during a DNS outage.
/// </remarks>
internal sealed class ReconnectingHandler : HttpMessageHandler
{
    private readonly Func<HttpMessageHandler> createHandler;
    private readonly Func<StatusCode, bool> isSuspicious;
    private readonly TimeSpan minInterval;
    private readonly TimeProvider time;
    private readonly Lock sync = new();
    private Connections current;
    private bool isDisposed;

    /// <summary>Creates the handler. It connects on first use.</summary>
    /// <param name="createHandler">Creates a handler with connections of its own.</param>
    /// <param name="isSuspicious">Whether a call that is refused with this status may have reached the wrong server.</param>
    /// <param name="minInterval">The shortest time between two reconnections.</param>
    /// <param name="time">The clock.</param>
    public ReconnectingHandler(Func<HttpMessageHandler> createHandler, Func<StatusCode, bool> isSuspicious, TimeSpan minInterval, TimeProvider time)
    {
        (this.createHandler, this.isSuspicious, this.minInterval, this.time) = (createHandler, isSuspicious, minInterval, time);
        current = new Connections(createHandler(), time.GetTimestamp());
    }

    /// <inheritdoc/>
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        Connections used;
        lock (sync)
        {
            used = current;
            used.StartingCalls++;
        }

        var isSuspect = false;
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
            }
        }

        base.Dispose(disposing);
    }

    // A call that is refused before its first message has its status in the headers.
    private bool MayBeFromWrongServer(HttpResponseMessage response) =>
        response.StatusCode != HttpStatusCode.OK
        || (response.Headers.NonValidated.TryGetValues("grpc-status", out var status)
            && int.TryParse(status.ToString(), CultureInfo.InvariantCulture, out var code) && isSuspicious((StatusCode)code));

    // Disposing of a handler fails the calls that are still waiting for a connection, but not those that have response
    // headers. So the last call to get its headers disposes of a replaced handler.
    private void Release(Connections used, bool isSuspect)
    {
        lock (sync)
        {
            if (isSuspect && used == current && !isDisposed && time.GetElapsedTime(used.CreatedTimestamp) >= minInterval)
            {
                current = new Connections(createHandler(), time.GetTimestamp());
            }

            if (--used.StartingCalls == 0 && used != current)
            {
                used.Dispose();
            }
        }
    }

    /// <summary>One handler with its pool of connections.</summary>
    private sealed class Connections(HttpMessageHandler handler, long createdTimestamp) : HttpMessageInvoker(handler)
    {
        public long CreatedTimestamp => createdTimestamp;

        /// <summary>The number of calls that have no response headers yet.</summary>
        public int StartingCalls { get; set; }
    }
}
