namespace Vectron.PlacementDriver.Replication.Heartbeats;

/// <summary>
/// Lets only a few threads at a time do a costly step of large heartbeats. Otherwise a burst of them would fill the
/// thread pool, and reads and Raft's own heartbeats would wait behind it for longer than an election timeout.
/// </summary>
#pragma warning disable CA1001 // The semaphore holds no handle, and late heartbeats may still use it during a stop.
public sealed class HeartbeatWorkLimiter
#pragma warning restore CA1001
{
    // With fewer replicas, the work is cheaper than waiting for a turn.
    private const int MinReplicaCount = 32;

    private readonly SemaphoreSlim turns = new(Math.Max(1, Environment.ProcessorCount / 2));

    /// <summary>Waits for a turn. Dispose of it before waiting for anything else.</summary>
    /// <param name="replicaCount">The number of replicas that the work visits.</param>
    public async ValueTask<Turn> WaitAsync(int replicaCount)
    {
        if (replicaCount < MinReplicaCount)
        {
            return default;
        }

        await turns.WaitAsync();
        return new Turn(turns);
    }

    /// <summary>The right to do the work.</summary>
    public readonly struct Turn(SemaphoreSlim? turns) : IDisposable
    {
        /// <summary>Ends the turn.</summary>
        public void Dispose() => turns?.Release();
    }
}
