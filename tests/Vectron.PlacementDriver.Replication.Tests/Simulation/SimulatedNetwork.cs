using System.Net.Sockets;
using Grpc.Core;

namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>
/// Simulates gRPC calls between nodes. Each direction has a latency and may be slow or cut. Cancelling a call does not
/// undo its effects. A call to a dead process is refused, a call whose process dies is reset, and a lost call ends at
/// its deadline.
/// </summary>
internal sealed class SimulatedNetwork(EventLoop loop, Func<ulong, SimulatedNode?> findNode)
{
    private readonly EventLoop loop = loop;
    private readonly Func<ulong, SimulatedNode?> findNode = findNode;
    private readonly HashSet<(ulong From, ulong To)> cut = [];
    private readonly TimeSpan maxLatency = loop.Between(1, 20);
    private readonly double slowCallProbability = loop.Random.NextDouble() * 0.03;

    /// <summary>Cuts or restores one direction of a link.</summary>
    public void SetCut(ulong from, ulong to, bool isCut) => _ = isCut ? cut.Add((from, to)) : cut.Remove((from, to));

    /// <summary>Restores all links.</summary>
    public void Heal() => cut.Clear();

    /// <summary>Makes a call.</summary>
    public Task<T> CallAsync<T>(
        SimulatedProcess from, ulong to, string what, TimeSpan deadline,
        Func<SimulatedNode, CancellationToken, Task<T>> serve, CancellationToken cancellationToken)
    {
        var call = new Call<T>(this, from, to, what, serve);
        call.Begin(deadline, cancellationToken);
        return call.Answer;
    }

    private TimeSpan Latency() => loop.Chance(slowCallProbability) ? loop.Between(200, 1_500) : loop.Between(0.1, maxLatency.TotalMilliseconds);

    private static RpcException Failure(StatusCode code, string detail, Exception? cause = null) =>
        new(new Status(code, detail, cause));

#pragma warning disable CA1001 // It holds no system resources and lives as long as the simulation.
    private sealed class Call<T>(
        SimulatedNetwork network, SimulatedProcess from, ulong to, string what, Func<SimulatedNode, CancellationToken, Task<T>> serve)
    {
        private readonly TaskCompletionSource<T> answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly CancellationTokenSource serving = new();
        private readonly EventLoop loop = network.loop;
        private CancellationTokenRegistration registration;
        private SimulatedEvent? deadline;

        public Task<T> Answer => answer.Task;

        public void Begin(TimeSpan limit, CancellationToken cancellationToken)
        {
            deadline = loop.Schedule(limit, from, "deadline", (long)to, () => GiveUp(StatusCode.DeadlineExceeded));
            registration = cancellationToken.UnsafeRegister(_ => GiveUp(StatusCode.Cancelled), null);
            _ = loop.Schedule(network.Latency(), null, what, Route, Arrive);
        }

        private long Route => (long)((from.NodeId * 10) + to);

        private void Arrive()
        {
            if (network.cut.Contains((from.NodeId, to)))
            {
                return; // The request is lost.
            }

            if (network.findNode(to) is not { } node)
            {
                SendError(Failure(StatusCode.Unavailable, "refused", new SocketException((int)SocketError.ConnectionRefused)));
                return;
            }

            _ = loop.Schedule(TimeSpan.Zero, node.Process, "serve", Route, () => loop.Watch(ServeAsync(node)));
        }

        private async Task ServeAsync(SimulatedNode node)
        {
            var served = RunAsync(node);
            _ = await Task.WhenAny(served, node.Process.Death);
            if (!node.Process.IsAlive)
            {
                SendError(Failure(StatusCode.Unavailable, "reset"));
                return;
            }

            try
            {
                var value = await served;
                _ = loop.Schedule(network.Latency(), from, "answered", Route, () => Deliver(() => answer.TrySetResult(value)));
            }
            catch (RpcException failure)
            {
                SendError(Failure(failure.StatusCode, failure.Status.Detail));
            }
            catch (OperationCanceledException)
            {
                SendError(Failure(StatusCode.Cancelled, "cancelled"));
            }
        }

        // gRPC errors and cancellations go back to the caller. Any other exception is a bug and fails the simulation.
        private async Task<T> RunAsync(SimulatedNode node)
        {
            try
            {
                return await serve(node, serving.Token);
            }
            catch (Exception failure) when (failure is not (RpcException or OperationCanceledException))
            {
                loop.Fail(failure);
                throw;
            }
        }

        private void SendError(RpcException failure) =>
            _ = loop.Schedule(network.Latency(), from, "failed", Route, () => Deliver(() => answer.TrySetException(failure)));

        private void Deliver(Action complete)
        {
            if (!network.cut.Contains((to, from.NodeId)))
            {
                deadline?.Cancel();
                _ = registration.Unregister();
                complete();
            }
        }

        private void GiveUp(StatusCode code)
        {
            deadline?.Cancel();
            if (answer.TrySetException(Failure(code, "given up")))
            {
                _ = loop.Schedule(network.Latency(), null, "give up", Route, serving.Cancel);
            }
        }
    }
}
