using Vectron.PlacementDriver.StateMachine.Workers.Liveness;
using Contract = Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Server.Rpc.Workers;

/// <summary>
/// The heartbeats that one client connection has carried. They determine whether the end of the connection suggests that
/// a worker has crashed.
/// </summary>
internal sealed class HeartbeatConnection
{
    // A connection counts only after this many heartbeats. A worker may open a new connection for each heartbeat, and
    // the end of such a connection does not suggest a crash.
    private const int MinHeartbeats = 2;

    private static readonly string HeartbeatPath = $"/{Contract.PlacementService.Descriptor.FullName}/Heartbeat";

    private readonly Lock sync = new();

    // These fields describe the accepted heartbeats.
    private ulong lastWorkerId;
    private long lastHeartbeatUnixMs;
    private long heartbeatCount;

    // Set for good once the end of the connection can say nothing about a worker.
    private bool isDisregarded;

    // After a failed heartbeat, a worker closes the connection itself to try another node, which is no crash. Each
    // heartbeat clears this flag when it arrives, without the lock. The flag is set again if the heartbeat is accepted.
    private volatile bool wasLastHeartbeatAccepted;

    /// <summary>
    /// Middleware that notes the start of each heartbeat. It must run before anything that can refuse the call.
    /// </summary>
    public static Task NoteHeartbeatAsync(HttpContext context, RequestDelegate next)
    {
        var isHeartbeat = context.Request.Path.Value == HeartbeatPath;
        if (isHeartbeat && context.Features.Get<HeartbeatConnection>() is { } connection)
        {
            connection.wasLastHeartbeatAccepted = false;
        }

        return next(context);
    }

    /// <summary>Records a heartbeat that the cluster has accepted.</summary>
    /// <param name="workerId">The sender.</param>
    /// <param name="unixMs">The time that the leader gave the heartbeat.</param>
    public void RecordAccepted(ulong workerId, long unixMs)
    {
        lock (sync)
        {
            var hasSenderChanged = heartbeatCount > 0 && workerId != lastWorkerId;
            if (hasSenderChanged)
            {
                // A connection that several workers share belongs to a proxy.
                isDisregarded = true;
            }

            lastWorkerId = workerId;
            lastHeartbeatUnixMs = Math.Max(unixMs, lastHeartbeatUnixMs);
            heartbeatCount++;
            wasLastHeartbeatAccepted = true;
        }
    }

    /// <summary>Records that the end of this connection will say nothing about a worker, because the node closes it.</summary>
    public void Disregard()
    {
        lock (sync)
        {
            isDisregarded = true;
        }
    }

    /// <summary>Returns the worker that may have crashed now that the connection has ended; null for none.</summary>
    public SilentWorker? FindLostWorker()
    {
        lock (sync)
        {
            var suggestsCrash = heartbeatCount >= MinHeartbeats && wasLastHeartbeatAccepted && !isDisregarded;
            return suggestsCrash ? new SilentWorker(lastWorkerId, lastHeartbeatUnixMs) : null;
        }
    }
}
