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
    private HttpMessageInvoker current;
    private long createdTimestamp;
    private bool isDisposed;

    /// <summary>Creates the handler. It connects on first use.</summary>
    /// <param name="createHandler">Creates a handler with connections of its own.</param>
    /// <param name="isSuspicious">Whether a call that is refused with this status may have reached the wrong server.</param>
    /// <param name="minInterval">The shortest time between two reconnections.</param>
    /// <param name="time">The clock.</param>
    public ReconnectingHandler(Func<HttpMessageHandler> createHandler, Func<StatusCode, bool> isSuspicious, TimeSpan minInterval, TimeProvider time)
    {
        (this.createHandler, this.isSuspicious, this.minInterval, this.time) = (createHandler, isSuspicious, minInterval, time);
        (current, createdTimestamp) = (new HttpMessageInvoker(createHandler()), time.GetTimestamp());
    }

    /// <inheritdoc/>
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        while (true)
        {
            var invoker = Volatile.Read(ref current);
            try
            {
                var response = await invoker.SendAsync(request, cancellationToken).ConfigureAwait(false);
                if (MayBeFromWrongServer(response))
                {
                    Replace(invoker);
                }

                return response;
            }
            catch (ObjectDisposedException e) when (invoker != Volatile.Read(ref current) && IsRefusalToStart(e))
            {
                // Another call has just replaced the handler. Nothing was sent.
            }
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

    private static bool IsRefusalToStart(ObjectDisposedException exception) =>
        exception.ObjectName == typeof(HttpMessageInvoker).FullName || exception.ObjectName == typeof(SocketsHttpHandler).FullName;

    // A call that is refused before its first message has its status in the headers.
    private bool MayBeFromWrongServer(HttpResponseMessage response) =>
        response.StatusCode != HttpStatusCode.OK
        || (response.Headers.NonValidated.TryGetValues("grpc-status", out var status)
            && int.TryParse(status.ToString(), CultureInfo.InvariantCulture, out var code) && isSuspicious((StatusCode)code));

    private void Replace(HttpMessageInvoker invoker)
    {
        lock (sync)
        {
            if (!isDisposed && invoker == current && time.GetElapsedTime(createdTimestamp) >= minInterval)
            {
                Volatile.Write(ref current, new HttpMessageInvoker(createHandler()));
                createdTimestamp = time.GetTimestamp();
                invoker.Dispose();
            }
        }
    }
}
