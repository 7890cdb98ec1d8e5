using System.Collections.Immutable;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Simulator.Serving;

namespace Vectron.PlacementDriver.Demo;

/// <summary>Owns the demo's nodes, its simulated workers and a client. The tour starts them.</summary>
internal sealed class DemoCluster : IAsyncDisposable
{
    public static readonly ImmutableArray<int> NodeIds = [1, 2, 3];

    /// <summary>The limit of each wait. It is long enough for a very busy machine.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    // Completes with the cause of the first failure of a node.
    private readonly TaskCompletionSource<string> nodeFailure = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public DemoCluster(PortBlock ports, string folder)
    {
        Nodes = [.. NodeIds.Select(id => new DemoNode(id, ports, folder, ReportNodeFailure))];
        ImmutableArray<string> addresses = [.. Nodes.Select(node => node.GrpcAddress)];
        Workers = new LiveWorkers(addresses) { HeartbeatInterval = TimeSpan.FromSeconds(1) };
        Driver = new PlacementDriverClient(new PlacementDriverClientOptions
        {
            Addresses = addresses,
            CallTimeout = Patience,

            // Long pauses between retries would add to the times that the tour measures.
            MaxBackoff = TimeSpan.FromMilliseconds(50),
        });
    }

    public ImmutableArray<DemoNode> Nodes { get; }

    public LiveWorkers Workers { get; }

    public PlacementDriverClient Driver { get; }

    /// <summary>Runs an action. If a node fails meanwhile, this cancels the action and throws the cause.</summary>
    public async Task SuperviseAsync(Func<CancellationToken, Task> action, CancellationToken cancellationToken)
    {
        using var source = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var running = action(source.Token);
        var firstToEnd = await Task.WhenAny(running, nodeFailure.Task);
        if (firstToEnd == running)
        {
            await running;
            return;
        }

        await source.CancelAsync();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        throw new DemoException(await nodeFailure.Task);
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            await Driver.DisposeAsync();
            await Workers.DisposeAsync();
        }
        finally
        {
            await Task.WhenAll(Nodes.Select(node => node.KillAsync()));
        }
    }

    private void ReportNodeFailure(string cause) => nodeFailure.TrySetResult(cause);
}
