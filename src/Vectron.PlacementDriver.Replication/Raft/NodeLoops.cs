using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// Runs a node's background loops. If a loop fails while the node is running, <c>failNode</c> is called, because the
/// node must not run on without it. If a loop fails after the stopping token was cancelled, the failure is only logged.
/// </summary>
internal sealed class NodeLoops(ILogger logger, Action<Exception> failNode, CancellationToken stoppingToken)
{
    private readonly ConcurrentQueue<Task> running = new();

    /// <summary>Starts a loop. The name identifies the loop in error messages.</summary>
    public void Start(string name, Func<CancellationToken, Task> loop) => running.Enqueue(RunAsync(name, loop));

    /// <summary>Waits until all loops have ended.</summary>
    public Task JoinAsync() => Task.WhenAll(running);

    private async Task RunAsync(string name, Func<CancellationToken, Task> loop)
    {
        try
        {
            await loop(stoppingToken);
        }
        catch (Exception failure) when (!stoppingToken.IsCancellationRequested)
        {
            ConsensusLog.LoopFailed(logger, LogLevel.Error, failure, name);
            failNode(new InvalidOperationException($"the background loop {name} failed: {failure.Message}", failure));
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
