using System.Collections.Concurrent;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Tests.Watching;

/// <summary>
/// A stream writer that simulates a slow client. It starts out stalled: every write waits until the test calls
/// <see cref="Resume"/>.
/// </summary>
internal sealed class StallableStreamWriter : IServerStreamWriter<WatchResponse>
{
    private readonly ConcurrentQueue<WatchResponse> received = [];
    private volatile TaskCompletionSource writeGate = CreateGate();

    public WriteOptions? WriteOptions { get; set; }

    public int MessageCount => received.Count;

    public IEnumerable<WatchResponse> DequeueAll()
    {
        while (received.TryDequeue(out var response))
        {
            yield return response;
        }
    }

    /// <summary>Allows waiting and future writes to complete.</summary>
    public void Resume() => writeGate.TrySetResult();

    /// <summary>Blocks all further writes.</summary>
    public void Stall() => writeGate = CreateGate();

    public Task WriteAsync(WatchResponse message) => WriteAsync(message, CancellationToken.None);

    public async Task WriteAsync(WatchResponse message, CancellationToken cancellationToken)
    {
        await writeGate.Task.WaitAsync(cancellationToken);
        received.Enqueue(message);
    }

    private static TaskCompletionSource CreateGate() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
