using System.Collections.Concurrent;
using System.Collections.Immutable;
using Microsoft.AspNetCore.Connections;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers.Liveness;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Rpc.Workers;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// On every node: reports workers whose heartbeat connections have closed as suspect. Only the leader knows whether a
/// worker has since sent a heartbeat to another node, so the report names the connection's last heartbeat.
/// </summary>
internal sealed class ClosedConnectionMonitor(IReplicationHost replication, TimeProvider time) : IScheduledTask
{
    // The web server closes a connection itself after a longer silence than this, and does not say so.
    private const long MaxSilenceMs = 45_000;

    // The time that a worker has to send a heartbeat on a new connection.
    private static readonly TimeSpan GracePeriod = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentQueue<(SilentWorker Worker, long ClosedTimestamp)> closed = new();

    /// <summary>The number of closed connections that have not been reported yet.</summary>
    public int PendingCount => closed.Count;

    /// <summary>Connection middleware that notices the end of a worker's connection.</summary>
    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var heartbeats = new HeartbeatConnection();
        connection.Features.Set(heartbeats);
        await next(connection);
        if (heartbeats.FindLostWorker() is { } worker && replication.NowUnixMs - worker.LastHeartbeatUnixMs < MaxSilenceMs)
        {
            closed.Enqueue((worker, time.GetTimestamp()));
        }
    }

    /// <inheritdoc/>
    /// <remarks>A report that fails is not repeated, because <see cref="SuspectMonitor"/> finds the worker later.</remarks>
    public Command? GetNextCommand()
    {
        var state = replication.Current;
        var workers = ImmutableArray.CreateBuilder<SilentWorker>();
        while (workers.Count < MarkWorkersSuspect.MaxWorkers
            && closed.TryPeek(out var oldest)
            && time.GetElapsedTime(oldest.ClosedTimestamp) >= GracePeriod)
        {
            closed.TryDequeue(out _);
            if (state.FeatureLevel >= FeatureLevels.SuspectWorkers
                && MarkWorkersSuspect.WouldMark(state.FindWorker(oldest.Worker.WorkerId), oldest.Worker.LastHeartbeatUnixMs))
            {
                workers.Add(oldest.Worker);
            }
        }

        return workers.Count == 0 ? null : new MarkWorkersSuspect(workers.ToImmutable());
    }
}
