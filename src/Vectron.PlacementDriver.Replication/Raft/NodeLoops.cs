using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// Runs a node's background loops. If a loop fails while the node is running, <see cref="JoinAsync"/> throws later. If
/// a loop fails after the stopping token was cancelled, the failure is only logged.
/// </summary>
internal sealed class NodeLoops(ILogger logger, CancellationToken stoppingToken)
{
    private ConcurrentQueue<Task> running = new();

    /// <summary>Starts a loop. The name identifies the loop in error messages.</summary>
    public void Start(string name, Func<CancellationToken, Task> loop) => running.Enqueue(RunAsync(name, loop));

    /// <summary>
    /// Waits until all loops have ended. Throws if a loop failed before the stopping token was cancelled. A second call
    /// does not throw that failure again.
    /// </summary>
    public Task JoinAsync()
    {
        var loops = Interlocked.Exchange(ref running, new ConcurrentQueue<Task>());
        return Task.WhenAll(loops);
    }

    private async Task RunAsync(string name, Func<CancellationToken, Task> loop)
    {
        try
        {
            await loop(stoppingToken);
        }
        catch (Exception failure) when (!stoppingToken.IsCancellationRequested)
        {
            ConsensusLog.LoopFailed(logger, LogLevel.Error, failure, name);
            throw new InvalidOperationException($"{name} failed before the node was stopped", failure);
        }
        catch (OperationCanceledException)
        {
            // This is how a loop normally ends.
        }
        catch (Exception failure)
        {
            ConsensusLog.LoopFailed(logger, LogLevel.Warning, failure, name);
        }
    }
}
