using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Server.Readiness;

/// <summary>Checks whether this node can serve calls now.</summary>
internal sealed class ReadinessChecker(IReplicationHost replication, CallGate gate, TimeProvider time)
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MaxSharedReadAge = TimeSpan.FromMilliseconds(100);

    // The latest successful read of FindFailureWithSharedReadAsync.
    private volatile SharedRead? sharedRead;

    /// <summary>
    /// Explains why the node is not ready; null if the node is ready. A node is ready if a linearizable read succeeds.
    /// </summary>
    public async Task<ReadinessFailure?> FindFailureAsync(CancellationToken cancellationToken) =>
        FindLocalFailure() ?? await FindReadFailureAsync(cancellationToken);

    /// <summary>
    /// Like <see cref="FindFailureAsync"/>, but a successful read serves all checks of the next 0.1 s. Proxies send
    /// hundreds of checks a second, and each read costs a call to another node.
    /// </summary>
    public async ValueTask<ReadinessFailure?> FindFailureWithSharedReadAsync(CancellationToken cancellationToken)
    {
        if (FindLocalFailure() is { } localFailure)
        {
            return localFailure;
        }

        var now = time.GetTimestamp();
        if (sharedRead is { } read && time.GetElapsedTime(read.StartTimestamp, now) < MaxSharedReadAge)
        {
            return null;
        }

        var failure = await FindReadFailureAsync(cancellationToken);
        sharedRead = failure is null ? new SharedRead(now) : null;
        return failure;
    }

    private ReadinessFailure? FindLocalFailure()
    {
        if (gate.IsClosed)
        {
            return new ReadinessFailure("stopping");
        }

        var status = replication.Status;
        var isServing = status.WaitingFor.Length == 0;
        if (!isServing)
        {
            var isLevelTooLow =
                replication.Current is { Identity: not null, FeatureLevel: < FeatureLevels.OldestServed };
            var publicReason = isLevelTooLow
                ? $"this node serves only from level {FeatureLevels.OldestServed} on, and the cluster is below it"
                : "this node is not serving";
            return new ReadinessFailure(status.WaitingFor, publicReason);
        }

        return status.LeaderNodeId == 0 ? new ReadinessFailure("no leader is known") : null;
    }

    private async Task<ReadinessFailure?> FindReadFailureAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(ReadTimeout, time);
        using var linkedSource = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var deadline = time.GetUtcNow().UtcDateTime + ReadTimeout;
            _ = await replication.ReadAsync(deadline, linkedSource.Token);
            return null;
        }
        catch (ReplicationException exception)
        {
            return new ReadinessFailure(exception.Message, PublicReason: "a linearizable read failed");
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            return new ReadinessFailure($"a linearizable read took longer than {ReadTimeout.TotalSeconds} s");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // Replication ends its waiting reads when it stops.
            return new ReadinessFailure("the node is stopping");
        }
    }

    private sealed record SharedRead(long StartTimestamp);
}
