using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Hosting;

namespace Vectron.PlacementDriver.Server.Health;

/// <summary>Checks whether this node can serve calls now.</summary>
internal sealed class ReadinessChecker(IReplicationHost replication, CallGate gate, TimeProvider time)
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Explains why the node is not ready; null if the node is ready. A node is ready if a linearizable read succeeds.
    /// </summary>
    public async Task<ReadinessFailure?> FindFailureAsync(CancellationToken cancellationToken)
    {
        if (gate.IsClosed)
        {
            return new ReadinessFailure("stopping");
        }

        var status = replication.Status;
        var isServing = status.WaitingFor.Length == 0;
        if (!isServing)
        {
            return new ReadinessFailure(status.WaitingFor, PublicReason: "this node is not serving");
        }

        if (status.LeaderNodeId == 0)
        {
            return new ReadinessFailure("no leader is known");
        }

        using var timeout = new CancellationTokenSource(ReadTimeout, time);
        using var linkedSource = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var deadline = time.GetUtcNow().UtcDateTime + ReadTimeout;
            var snapshot = await replication.ReadAsync(deadline, linkedSource.Token);
            return snapshot.Identity is null ? new ReadinessFailure("the cluster is not initialized yet") : null;
        }
        catch (ReplicationException exception)
        {
            return new ReadinessFailure(exception.Message, PublicReason: "a linearizable read failed");
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            return new ReadinessFailure($"a linearizable read took longer than {ReadTimeout.TotalSeconds} s");
        }
    }
}
