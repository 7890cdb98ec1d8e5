using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>Runs a node's background loops. Once they are told to stop, nothing they throw fails the stop.</summary>
internal sealed class NodeLoops(ILogger logger, CancellationToken stoppingToken)
{
    private ConcurrentQueue<Task> running = new();

    /// <summary>Starts a loop. The name is for the log.</summary>
    public void Start(string name, Func<CancellationToken, Task> loop) => running.Enqueue(RunAsync(name, loop));

    /// <summary>Waits for all loops. The first call throws if one had failed before the stop.</summary>
    public Task JoinAsync() => Task.WhenAll(Interlocked.Exchange(ref running, new()));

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
