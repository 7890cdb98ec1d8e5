using System.Collections.Concurrent;
using Microsoft.AspNetCore.Connections;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Rpc.Workers;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// On every node: reports a worker as suspect when the connection that carried its heartbeats has closed. The worker
/// may just have switched to another node. So the report has the time of the connection's last heartbeat, and the
/// leader ignores the report if it knows of a later heartbeat.
/// </summary>
internal sealed class ClosedConnectionMonitor(IReplicationHost replication, TimeProvider time) : IScheduledTask
{
    // A connection that closes this long after its last heartbeat is not reported. Kestrel may have closed it for being
    // silent, which looks the same as a close by the worker.
    private const long MaxSilenceMs = 45_000;

    // The time that a worker has to send a heartbeat on a new connection.
    private static readonly TimeSpan GracePeriod = TimeSpan.FromMilliseconds(500);

    // A failed report is repeated for long enough to outlast an election. After that, SuspectMonitor finds the worker.
    private static readonly TimeSpan RetryPeriod = TimeSpan.FromSeconds(10);

    // The connections that await a report. ServeAsync adds them, and the scheduler's loop removes them.
    private readonly ConcurrentQueue<ClosedConnection> closed = new();

    // The connections in the last command, kept in case its proposal fails. Only the scheduler's loop uses this list.
    private readonly List<ClosedConnection> lastReport = [];

    /// <summary>The number of closed connections that have not been reported yet.</summary>
    public int PendingCount => closed.Count;

    /// <summary>Connection middleware that notices the end of a worker's connection.</summary>
    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var heartbeats = new HeartbeatConnection();
        connection.Features.Set(heartbeats);
        await next(connection);
        if (heartbeats.FindLostWorker() is not { } worker)
        {
            return;
        }

        var silenceMs = replication.NowUnixMs - worker.LastHeartbeatUnixMs;
        if (silenceMs < MaxSilenceMs)
        {
            closed.Enqueue(new ClosedConnection(worker, time.GetTimestamp()));
        }
    }

    /// <inheritdoc/>
    public Command? GetNextCommand()
    {
        lastReport.Clear();
        var state = replication.Current;
        while (lastReport.Count < MarkWorkersSuspect.MaxWorkers && closed.TryPeek(out var oldest))
        {
            if (time.GetElapsedTime(oldest.ClosedTimestamp) < GracePeriod)
            {
                break;
            }

            closed.TryDequeue(out _);
            if (WouldBecomeSuspect(state, oldest.Worker))
            {
                lastReport.Add(oldest);
            }
        }

        return lastReport.Count == 0 ? null : new MarkWorkersSuspect([.. lastReport.Select(entry => entry.Worker)]);
    }

    /// <inheritdoc/>
    public void OnProposalFailed()
    {
        foreach (var connection in lastReport)
        {
            if (time.GetElapsedTime(connection.ClosedTimestamp) < RetryPeriod)
            {
                closed.Enqueue(connection);
            }
        }
    }

    private static bool WouldBecomeSuspect(PlacementSnapshot state, SilentWorker worker) =>
        MarkWorkersSuspect.WouldMark(state.FindWorker(worker.WorkerId), worker.LastHeartbeatUnixMs);

    private readonly record struct ClosedConnection(SilentWorker Worker, long ClosedTimestamp);
}
