using System.Collections.Concurrent;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Tests.Watching;

/// <summary>A stream writer that simulates a slow reader: writes block while the test stalls it.</summary>
internal sealed class PacedWriter : IServerStreamWriter<WatchResponse>
{
    private readonly ConcurrentQueue<WatchResponse> received = [];
    private volatile TaskCompletionSource reading = NewGate();

    public WriteOptions? WriteOptions { get; set; }

    public int Count => received.Count;

    public IEnumerable<WatchResponse> DequeueAll()
    {
        while (received.TryDequeue(out var response))
        {
            yield return response;
        }
    }

    /// <summary>Lets writes complete.</summary>
    public void Read() => reading.TrySetResult();

    /// <summary>Blocks all further writes.</summary>
    public void Stall() => reading = NewGate();

    public Task WriteAsync(WatchResponse message) => WriteAsync(message, CancellationToken.None);

    public async Task WriteAsync(WatchResponse message, CancellationToken cancellationToken)
    {
        await reading.Task.WaitAsync(cancellationToken);
        received.Enqueue(message);
    }

    private static TaskCompletionSource NewGate() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
